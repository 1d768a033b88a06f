using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Entities;
using Actors.Hosting;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Contracts;

/// <summary>Builds with other types of one state start on one store, one after another.</summary>
[SecondTier]
public sealed class ChangedStateTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_stored_member_that_is_now_computed_stops_the_start_also_in_development()
    {
        await RunAsync<Stored>(Environments.Development);

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => RunAsync<Computed>(Environments.Development));

        Assert.Contains("[RemovedMember(\"total\")]", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_removal_is_declared_when_it_is_made_so_that_a_later_build_can_add_a_member()
    {
        await RunAsync<Stored>();

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => RunAsync<Shortened>());
        await RunAsync<Removed>();
        await RunAsync<RemovedAndAdded>();

        Assert.Contains("[RemovedMember(\"comment\")]", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_renamed_optional_member_stops_the_start_until_it_is_declared_and_a_rollback_starts()
    {
        await RunAsync<Stored>();

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => RunAsync<Renamed>());
        await RunAsync<Declared>();
        await RunAsync<Stored>();

        Assert.Contains("[WasNamed(\"comment\")] on Remark", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_type_without_entities_changes_freely()
    {
        await RunAsync<Stored>(writes: false);
        await RunAsync<Renamed>();
        await RunAsync<Renamed>();
    }

    private async Task RunAsync<TState>(string environment = "Production", bool writes = true)
        where TState : class, new()
    {
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            actors.UseSqlite(_folder.Combine("actors.db")).AddEntity<Sum<TState>>();
            var hosting = actors.Services.Last(service => service.ServiceType == typeof(IHostEnvironment)).ImplementationInstance;
            ((IHostEnvironment)hosting!).EnvironmentName = environment;
        });
        if (writes) await host.Client.Entities.ExecuteAsync("sum", "a", "touch", "{}", null, Cancel);
    }

    [Entity("sum")]
    internal sealed class Sum<TState> : Entity<TState>, IHandle<Touch, bool>
        where TState : class, new()
    {
        public HandlerResult<bool> Handle(Touch command) => Update(State, true);
    }

    internal sealed record Touch
        : ICommand<Sum<Stored>, bool>, ICommand<Sum<Computed>, bool>, ICommand<Sum<Renamed>, bool>, ICommand<Sum<Declared>, bool>,
            ICommand<Sum<Shortened>, bool>, ICommand<Sum<Removed>, bool>, ICommand<Sum<RemovedAndAdded>, bool>;

    internal sealed record Stored
    {
        public int Total { get; init; } = 7;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Comment { get; init; }
    }

    internal sealed record Computed
    {
        public int Total => Comment?.Length ?? 0;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Comment { get; init; }
    }

    internal sealed record Shortened
    {
        public int Total { get; init; }
    }

    [RemovedMember("comment")]
    internal sealed record Removed
    {
        public int Total { get; init; }
    }

    [RemovedMember("comment")]
    internal sealed record RemovedAndAdded
    {
        public int Total { get; init; }

        public string? Phone { get; init; }
    }

    internal sealed record Renamed
    {
        public int Total { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Remark { get; init; }
    }

    internal sealed record Declared
    {
        public int Total { get; init; }

        [WasNamed("comment"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Remark { get; init; }
    }
}
