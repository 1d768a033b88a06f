using Actors.Security;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Security;

public sealed class FloodTests
{
    [Fact]
    public async Task API4_forged_tokens_do_not_shut_out_a_caller_whose_token_is_checked_again()
    {
        await using var database = new SlowTokens();
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Services.AddSingleton<IRecordDatabase>(database));
        var callers = host.Services.GetRequiredService<Callers>();
        var (_, token, _) = await callers.CreateAsync(Caller.Anyone, "honest", Right.Everything, TimeSpan.FromDays(1), Cancel);
        Assert.NotNull(await callers.FindAsync(token, Cancel));
        await host.AdvanceAsync(Callers.Memory);

        var forged = Enumerable.Range(0, 1000).Select(i => callers.FindAsync($"act_{i:x16}_{new string('0', 64)}", Cancel)).ToList();
        var honest = callers.FindAsync(token, Cancel);
        database.Opened.SetResult();

        Assert.Equal("honest", (await honest)?.Name);
        Assert.Equal(ActorsErrorCode.Overloaded, (await Assert.ThrowsAsync<ActorsException>(() => Task.WhenAll(forged))).Code);
    }

    /// <summary>Holds the reads of forged tokens, so that all places stay taken.</summary>
    private sealed class SlowTokens() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        internal TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override async Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        {
            if (keys.Any(key => key.Key.StartsWith("000000000000", StringComparison.Ordinal))) await Opened.Task;
            return await base.ReadAsync(keys, cancellationToken);
        }
    }
}
