using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Actors.Attempts;
using Actors.Entities;
using Actors.Erasure;
using Actors.GrainStorage;
using Actors.Jobs;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Leases;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Schedules;
using Actors.Sessions;
using Actors.Storage;
using Actors.Streams;
using Actors.Subscriptions;
using Actors.Tests.Records;
using Actors.Tests.Storage;
using Actors.Upgrades;

namespace Actors.Tests.Releases;

/// <summary>Stored JSON takes its names from C# members and is read tolerantly, so a rename would lose data without an error.</summary>
public sealed class StoredRowTests(SharedPostgres postgres)
{
    private static readonly Dictionary<string, Type> States = new()
    {
        ["entity"] = typeof(EntityState),
        ["job"] = typeof(JobState),
        ["job-class"] = typeof(JobPauseState),
        ["lock"] = typeof(LockState),
        ["lock-claim"] = typeof(LockClaim),
        ["partition-group"] = typeof(PartitionState),
        ["purge"] = typeof(PurgeState),
        ["receipt"] = typeof(EntityReceipts).GetNestedType("StoredReply", System.Reflection.BindingFlags.NonPublic)!,
        ["reminder"] = typeof(ReminderState),
        ["role"] = typeof(LeaderState),
        ["saga"] = typeof(SagaState),
        ["saga-definition"] = typeof(SagaDefinitionState),
        ["saga-document"] = typeof(SagaDocument),
        ["schedule"] = typeof(ScheduleState),
        ["session"] = typeof(SessionState),
        ["stream"] = typeof(StreamState),
        ["stream-subscribers"] = typeof(SubscriberRegistry).GetNestedType("State", System.Reflection.BindingFlags.NonPublic)!,
        ["subscription"] = typeof(SubscriptionState),
    };

    private static readonly Type LegacyJob = typeof(LegacyJobs).GetNestedType("JobRow", System.Reflection.BindingFlags.NonPublic)!;

    /// <summary>What only the engine of 0.7.0 has needed.</summary>
    private static readonly string[] UnneededOfJobs =
        ["saga.job.key.next.by: String", "saga.job.key.run: Int64", "saga.job.place.isInLane: Boolean"];

    /// <summary>The releases whose rows are read without an upgrade.</summary>
    public static TheoryData<string> Releases => [.. Directory.GetDirectories(Recording.Folder)
        .Select(folder => Path.GetFileName(folder))
        .Where(release => release != "0.1.0")];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Every_member_that_a_release_could_store_is_still_read(string release)
    {
        var recorded = File.ReadAllLines(Path.Combine(Recording.Folder, release, "rows.txt"));

        Assert.NotEmpty(recorded);
        Assert.Empty(recorded.Except(DescribeStates()).Except(Describe("saga.job", LegacyJob)).Except(UnneededOfJobs));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_recorded_row_loses_nothing_when_it_is_written_again(string release)
    {
        var file = $"{release}/sqlite.db.gz";
        using var copy = await StoreCopy.OfAsync(file, postgres);
        var kinds = await copy.QueryAsync("select distinct kind from record where kind not like 'grain/%'");
        var options = new RecordStoreOptions { SecretKeys = [Recording.Of(file).Settings["Actors__Storage__SecretKeys__0"]] };
        await using var store = new RecordStore([copy.CreateDatabase()], options, TimeProvider.System);
        await store.MigrateAsync(Cancel);

        var pages = await Task.WhenAll(kinds.Select(kind => store.ListAsync(new RecordQuery { Kind = kind }, Cancel)));

        Assert.NotEmpty(pages);
        Assert.All(pages.SelectMany(rows => rows).Where(row => !row.Tags.Contains(LegacyJobs.Tag)), row =>
        {
            var type = WorkRows.IsJob(row) ? typeof(JobState) : States[row.Key.Kind.Split('/')[0]];
            var json = RowFormats.Unwrap(row, latestFormat: 7);
            var written = RecordTypes.Write(JsonSerializer.Deserialize(json, type, StateJson.Options)!);
            Assert.Empty(JsonPattern.Differences(JsonNode.Parse(row.State), JsonNode.Parse(written)));
        });
    }

    [Fact]
    public async Task Jobs_are_counted_before_their_conversion_and_sagas_are_not()
    {
        const string file = "0.7.0/sqlite.db.gz";
        using var copy = await StoreCopy.OfAsync(file, postgres);
        var options = new RecordStoreOptions { SecretKeys = [Recording.Of(file).Settings["Actors__Storage__SecretKeys__0"]] };
        await using var store = new RecordStore([copy.CreateDatabase()], options, TimeProvider.System);
        await store.MigrateAsync(Cancel);
        var rows = await store.ListAsync(WorkRows.Everything with { Limit = RecordQuery.LimitMax }, Cancel);
        var expected = rows.Where(WorkRows.IsJob).CountBy(row => LegacyJobs.Read(row)!.Status)
            .ToDictionary(count => count.Key, count => (long)count.Value);
        var saga = JobRules.NameOf(rows.First(row => !WorkRows.IsJob(row)).Key.Kind);

        Assert.Equal(JobFacets.All.Length, expected.Count);
        Assert.Equal(expected, await CountAsync(new ListJobs()));
        Assert.Equal(0, (await CountAsync(new ListJobs { Name = saga })).Values.Sum());

        async Task<Dictionary<JobStatus, long>> CountAsync(ListJobs list)
        {
            var listings = new StoreListings(store);
            var search = await JobSearch.BeginAsync(listings, JobConditions.Of(list), Cancel);
            return await LegacyJobs.CountWithCurrentAsync(listings, search, Cancel);
        }
    }

    [Fact]
    [Trait("Category", "Record")]
    public void The_recording_covers_the_state_of_every_grain()
    {
        Assert.Contains(typeof(LockState), StatesOf(typeof(LockState), typeof(RecordGrain<>)));
        Assert.Empty(StatesOf(typeof(LockState), typeof(RecordGrain<>)).Except(States.Values));

        if (Environment.GetEnvironmentVariable("ACTORS_RECORD_RELEASE") is { } folder)
        {
            File.WriteAllText(Path.Combine(folder, "rows.txt"), string.Join('\n', DescribeStates()) + "\n");
        }
    }

    private static IEnumerable<string> DescribeStates()
    {
        var ofGrains = States.SelectMany(state => Describe(state.Key, state.Value));
        var ofEntities = StatesOf(typeof(Entity<>), typeof(Entity<>)).SelectMany(state => Describe($"entity/{state.Name}", state));
        return ofGrains.Concat(ofEntities).Distinct().Order(StringComparer.Ordinal);
    }

    /// <summary>The type arguments of <paramref name="baseType"/> in the assembly of <paramref name="neighbor"/>.</summary>
    private static IEnumerable<Type> StatesOf(Type neighbor, Type baseType)
    {
        foreach (var type in neighbor.Assembly.GetTypes().Where(type => !type.IsAbstract))
        {
            for (var parent = type.BaseType; parent is not null; parent = parent.BaseType)
            {
                if (parent.IsGenericType && parent.GetGenericTypeDefinition() == baseType) yield return parent.GenericTypeArguments[0];
            }
        }
    }

    private static IEnumerable<string> Describe(string path, Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type == typeof(SagaState)) return Describe(path, typeof(SagaRow));
        if (type.IsEnum) return Enum.GetValues(type).Cast<object>().Select(value => $"{path} = {StateJson.Write(value)}");

        var info = StateJson.Options.GetTypeInfo(type);
        return info.Kind switch
        {
            JsonTypeInfoKind.Object => info.Properties.Where(IsRead).SelectMany(DescribeMember),
            JsonTypeInfoKind.Enumerable => Describe($"{path}[]", info.ElementType!),
            JsonTypeInfoKind.Dictionary => Describe($"{path}{{}}", info.ElementType!),
            _ => [$"{path}: {(type.Namespace == "System" ? type.Name : "JSON")}"],
        };

        IEnumerable<string> DescribeMember(JsonPropertyInfo member) => Describe($"{path}.{member.Name}", member.PropertyType);
    }

    private static bool IsRead(JsonPropertyInfo member) => member.Set is not null || member.AssociatedParameter is not null;
}
