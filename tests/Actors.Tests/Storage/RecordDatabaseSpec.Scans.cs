using Actors.Storage;
using Actors.Storage.Queries;

namespace Actors.Tests.Storage;

public abstract partial class RecordDatabaseSpec
{
    [Fact]
    public async Task A_scan_finds_the_first_entries_of_each_range_as_the_rows_have_them_now()
    {
        await CommitAsync(WithEntry("late", "a/3"), WithEntry("gone", "a/0"), WithEntry("moved", "a/1"), WithEntry("first", "a/2é"));
        await CommitAsync(Delete(Key("gone"), 1), Update(Key("moved"), 1) with { Tags = [EntryTags.Of("b/1")] });

        EntryScan[] scans = [Range("a/", limit: 1), Range("c/", limit: 5), Range("b/", limit: 5), Range("a/", limit: 5)];
        var found = await Store.Entries!.ScanAsync(0, (scanner, share) => scanner.ScanAsync(scans, share, Cancel));

        Assert.Equal(["first", "", "moved", "first late"], found.Select(entries => string.Join(' ', entries.Select(one => one.Key))));
    }

    [Fact]
    public async Task A_scan_of_groups_reads_the_first_entries_of_the_first_groups()
    {
        string[] entries = ["g/a1", "g/a2", "g/a3", "g/b1", "g/c1", "g/c2", "g/c3", "g/d1", "h/a1"];
        await CommitAsync([.. entries.Select(entry => WithEntry(entry[2..] + entry[0], entry))]);

        var scan = new GroupScan(Range("g/", limit: 2), NameLength: EntryTags.Of("g/a").Length, GroupsMax: 3);
        var found = await Store.Entries!.ScanAsync(0, (scanner, share) => scanner.ScanGroupsAsync(scan, share, Cancel));

        Assert.Equal(["a1g", "a2g", "b1g", "c1g", "c2g"], found.Select(one => one.Key));
    }

    [Theory]
    [InlineData("a/", int.MaxValue, 3)]
    [InlineData("a/", 2, 2)]
    [InlineData("c/", 2, 0)]
    public async Task A_count_has_the_entries_of_its_range_up_to_its_limit(string prefix, int limit, long expected)
    {
        await CommitAsync(WithEntry("one", "a/1"), WithEntry("same", "a/1"), WithEntry("two", "a/2"), WithEntry("other", "b/1"));

        var count = await Store.Entries!.ScanAsync(0, (scanner, share) => scanner.CountAsync(Range(prefix, limit), share, Cancel));

        Assert.Equal(expected, count);
    }

    private static RecordWrite WithEntry(string key, string entry) => Insert(Key(key)) with { Tags = [EntryTags.Of(entry)] };

    private static EntryScan Range(string prefix, int limit) => new(EntryTags.Of(prefix), EntryTags.Of(prefix) + EntryTags.Top, limit);
}
