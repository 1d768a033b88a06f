using Actors.Commands;
using Actors.Records;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Actors.Tests.Entities;

public sealed class EntityTimeoutTests
{
    /// <summary>A request lives for as long as its call: one that lived on would be carried out after its caller was told to read the state first.</summary>
    [Fact]
    [SecondTier]
    public async Task A_command_lives_for_no_longer_than_the_silos_other_calls()
    {
        await using var memory = new MemoryDatabase(TimeProvider.System);
        var database = new FaultyDatabase(memory, TimeProvider.System) { Delay = TimeSpan.FromSeconds(5) };
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.UseDatabase(database),
            silo => silo.Services.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(1)));
        database.OnCommit = writes => writes.Any(write => write.Key.Kind == "entity/counter") ? CommitFault.Delay : CommitFault.None;
        var counter = host.Grains.GetRecordGrain<ICommandGrain>("entity/counter", "slow");
        await Assert.ThrowsAsync<TimeoutException>(() => counter.ExecuteAsync(new CommandCall { Command = "add", Body = """{"amount":1}""" }, Cancel));
    }
}
