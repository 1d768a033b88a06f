using System.Collections.Immutable;
using System.Net;
using Actors.Cluster;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Tests.Releases;

/// <summary>The check runs on a made-up cluster. The fault tests run it beside real silos of an earlier release.</summary>
public sealed class ReleaseCheckTests : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new();
    private readonly SiloLifecycleSubject _lifecycle = new(NullLogger<SiloLifecycleSubject>.Instance);
    private readonly ServiceProvider _services;

    public ReleaseCheckTests()
    {
        _services = new ServiceCollection()
            .AddSingleton<IClusterMembershipService>(_cluster)
            .AddSingleton<ISiloMetadataCache>(_cluster)
            .BuildServiceProvider();
        new ReleaseCheck(new OtherSilos(_services, _cluster)).Participate(_lifecycle);
    }

    [Theory]
    [InlineData("0.7.0.0", "0.7", SiloStatus.Active)]
    [InlineData("0.4.9.0", "0.4", SiloStatus.Joining)]
    [InlineData("0.3.0.0", "0.3", SiloStatus.ShuttingDown)]
    [InlineData(null, "0.2", SiloStatus.Active)]
    public async Task A_silo_does_not_start_beside_an_older_release(string? version, string release, SiloStatus status)
    {
        _cluster.SetOther(status, MetadataOf(version));

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(StartAsync);

        Assert.Contains($"127.0.0.1:2 (release {release})", refusal.Message);
        Assert.Contains("Stop all silos, front ends and .NET clients of the earlier release", refusal.Message);
    }

    [Fact]
    public async Task The_check_waits_for_metadata_that_has_not_arrived()
    {
        _cluster.SetOther(SiloStatus.Active, MetadataOf("0.4.0.0"));
        _cluster.ReadsWithoutMetadata = 2;

        await Assert.ThrowsAsync<ActorsSetupException>(StartAsync);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public Task A_silo_starts_beside_every_patch_of_its_release(int patch)
    {
        _cluster.SetOther(SiloStatus.Active, MetadataOf($"{ReleaseCheck.Own}.{patch}"));
        return StartAsync();
    }

    [Fact]
    public Task A_silo_starts_beside_a_dead_silo_of_an_older_release()
    {
        _cluster.SetOther(SiloStatus.Dead, MetadataOf("0.4.0.0"));
        return StartAsync();
    }

    [Fact]
    public Task A_silo_starts_beside_the_active_entry_of_a_killed_silo()
    {
        _cluster.SetOther(SiloStatus.Active, metadata: []);
        return StartAsync();
    }

    [Fact]
    public Task A_silo_starts_beside_one_without_Actors()
    {
        _cluster.SetOther(SiloStatus.Active, new() { ["zone"] = "a" });
        return StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _lifecycle.OnStop(CancellationToken.None).WaitAsync(Eventually.DefaultTimeout);
        await _services.DisposeAsync();
    }

    private Task StartAsync() => _lifecycle.OnStart(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

    /// <summary>Returns the items that released silos send. 0.2.0 names no version.</summary>
    private static Dictionary<string, string> MetadataOf(string? version)
    {
        Dictionary<string, string> items = new() { ["actors.host"] = "node" };
        if (version is not null) items["actors.release"] = version;
        return items;
    }

    /// <summary>This silo, and at most one other. Nothing connects to their addresses.</summary>
    private sealed class FakeCluster : IClusterMembershipService, ISiloMetadataCache, ILocalSiloDetails
    {
        private static readonly SiloAddress Other = SiloAddress.New(IPAddress.Loopback, 2, 1);

        private SiloMetadata _metadata = SiloMetadata.Empty;

        public ClusterMembershipSnapshot CurrentSnapshot { get; private set; } = new([], default);

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

        public string Name => "own";

        public string ClusterId => "cluster";

        public string DnsHostName => "own";

        public SiloAddress SiloAddress { get; } = SiloAddress.New(IPAddress.Loopback, 1, 1);

        public SiloAddress GatewayAddress => SiloAddress;

        internal int ReadsWithoutMetadata { get; set; }

        public SiloMetadata GetSiloMetadata(SiloAddress siloAddress) => ReadsWithoutMetadata-- > 0 ? SiloMetadata.Empty : _metadata;

        public ValueTask Refresh(MembershipVersion minimumVersion = default, CancellationToken cancellationToken = default) => default;

        public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();

        internal void SetOther(SiloStatus status, Dictionary<string, string> metadata)
        {
            // Orleans has no public way to fill it.
            var filled = new SiloMetadata();
            typeof(SiloMetadata).GetProperty(nameof(SiloMetadata.Metadata))!.SetValue(filled, metadata.ToImmutableDictionary());
            _metadata = filled;
            var members = ImmutableDictionary<SiloAddress, ClusterMember>.Empty.Add(Other, new ClusterMember(Other, status, "other"));
            CurrentSnapshot = new ClusterMembershipSnapshot(members, default);
        }
    }
}
