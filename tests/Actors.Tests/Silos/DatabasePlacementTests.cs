using System.Collections.Immutable;
using System.Net;
using Actors.Entities;
using Actors.Placement;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Memory;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Shop;

namespace Actors.Tests.Silos;

/// <summary>With <c>PlaceByDatabase</c>, each silo gets an equal share of the records, from few databases.</summary>
[SecondTier]
public sealed class DatabasePlacementTests
{
    private const string Counter = "entity/counter";

    private static readonly string[] KeyOfEachSlot = [.. Enumerable.Range(0, 20_000).Select(i => $"key-{i}").DistinctBy(Slots.Of)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(100, 16)]
    [InlineData(3, 2)]
    [InlineData(2, 5)]
    [InlineData(1, 2)]
    public void Silos_get_equal_shares_and_few_queues_though_moves_have_scattered_the_slots(int silos, int databases)
    {
        var map = MapOf(UnitSet.All.GroupBy(unit => unit % databases).Select(units => UnitSet.Of(units)));
        var placed = Place(map, Counter, Addresses(silos));

        var shares = placed.CountBy(one => one.Silo!).Select(share => share.Value).ToList();
        Assert.Equal(silos, shares.Count);
        Assert.All(shares, share => Assert.InRange(share, Slots.Count / silos, (Slots.Count / silos) + 1));
        Assert.InRange(placed.Distinct().Count(), 1, silos + databases - 1);
    }

    [Fact]
    public void Silos_agree_in_whatever_order_they_know_each_other()
    {
        var map = MapOf([UnitSet.Parse("0-511,1024-1535"), UnitSet.Parse("512-1023,1536-2047")]);
        Assert.Equal(Place(map, Counter, Addresses(5)), Place(map, Counter, [.. Enumerable.Reverse(Addresses(5))]));
    }

    [Theory]
    [InlineData(Counter)]
    [InlineData("lock")]
    public void A_database_that_has_all_locks_does_not_skew_the_shares(string kind)
    {
        var map = MapOf([UnitSet.Parse("0-511,1024-2047"), UnitSet.Parse("512-1023")]);
        Assert.All(Place(map, kind, Addresses(4)).CountBy(one => one.Silo!), share => Assert.Equal(Slots.Count / 4, share.Value));
    }

    [Theory]
    [InlineData("0-499", "512-1023")]
    [InlineData("0-511", "500-1023")]
    public void Only_slots_without_a_single_owner_get_no_silo(string first, string second)
    {
        var placed = Place(MapOf([UnitSet.Parse(first), UnitSet.Parse(second)]), Counter, Addresses(3));
        Assert.All(placed, one => Assert.Equal(one.Database == SlotMap.None, one.Silo is null));
        Assert.Equal(12, placed.Count(one => one.Silo is null));
    }

    [Theory]
    [InlineData(2, true, true)]
    [InlineData(2, false, false)]
    [InlineData(1, true, false)]
    public async Task Records_leave_the_called_silo_only_with_the_setting_and_several_databases(int databases, bool isSet, bool isPlaced)
    {
        await using var cluster = await StartAsync(databases, isSet);
        var silos = cluster.Silos.Order().ToList();
        var keys = KeyOfEachSlot[..40];
        foreach (var key in keys) await cluster.GrainsOf(silos[0]).GetRecordGrain<IEntityGrain>(Counter, key).DescribeAsync(Cancel);

        var grains = await cluster.Grains.GetGrain<IManagementGrain>(0).GetDetailedGrainStatistics(null, null, Cancel);
        var homes = grains.Where(grain => grain.GrainId.Type.ToString() == "entity")
            .ToDictionary(grain => GrainIds.RecordOf(grain.GrainId).Key, grain => grain.SiloAddress);
        Assert.All(keys, key => Assert.Equal(silos[isPlaced && Slots.Of(key) >= Slots.Count / 2 ? 1 : 0], homes[key]));
    }

    [Fact]
    public async Task An_invalid_key_is_reported_to_the_caller()
    {
        await using var cluster = await StartAsync(databases: 2, isSet: true);
        var grain = cluster.Grains.GetRecordGrain<IEntityGrain>(Counter, new string('k', 1000));
        var failure = await Assert.ThrowsAnyAsync<Exception>(async () => await grain.DescribeAsync(Cancel));
        Assert.Contains("The key is invalid", failure.ToString(), StringComparison.Ordinal);
    }

    private static Task<SiloCluster> StartAsync(int databases, bool isSet) => SiloCluster.StartAsync(2, (_, actors) =>
    {
        actors.AddEntities(typeof(Stock).Assembly);
        for (var i = 0; i < databases; i++) actors.Services.AddSingleton<IRecordDatabase>(_ => new MemoryDatabase(TimeProvider.System));
        actors.Services.Configure<RecordStoreOptions>(options => options.PlaceByDatabase = isSet);

        // The records do not exist, so their activations would not stay otherwise.
        actors.Services.Configure<GrainCollectionOptions>(options => options.CollectionAge = TimeSpan.FromHours(1));
    });

    private static SlotMap MapOf(IEnumerable<UnitSet> shares)
    {
        var held = shares.ToList();
        ImmutableArray<string> ids = [.. held.Select((_, i) => $"database-{i}")];
        var roster = new Roster(1, ids, ids);
        return new SlotMap([.. held.Select((units, i) => new Seat(ids[i], SlotRange.All, new DatabaseLayout(1, units, roster)))], ids);
    }

    private static SiloAddress[] Addresses(int count)
        => [.. Enumerable.Range(1, count).Select(port => SiloAddress.New(IPAddress.Loopback, port, 1))];

    private static List<(SiloAddress? Silo, int Database)> Place(SlotMap map, string kind, SiloAddress[] silos)
    {
        var placement = new DatabasePlacement(map);
        var keys = KeyOfEachSlot.Select(key => RecordKey.Create(kind, key));
        return [.. keys.Select(key => (placement.Choose(key, silos), map.ReaderOf(key)))];
    }
}
