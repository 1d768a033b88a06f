using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Limits;

/// <summary>The limits of the manual that only .NET reaches. The numbers are the manual's.</summary>
public sealed class ClientLimitTests(ClientLimitTests.Node node) : IClassFixture<ClientLimitTests.Node>
{
    private static readonly Dictionary<string, (int Limit, Func<ActorsClient, int, Task> Use)> Limits = new()
    {
        ["characters of a request id"] = (512, (actors, n) => AddAsync(actors, new ExecuteOptions { RequestId = Text(n) })),
        ["tags of an entity"] = (32, (actors, n) => ExecuteAsync(actors, new Mark(Tags: n, TagLength: 200, Days: 1))),
        ["characters of an entity's tag"] = (200, (actors, n) => ExecuteAsync(actors, new Mark(Tags: 32, TagLength: n, Days: 1))),
        ["days of a timer"] = (3650, (actors, n) => ExecuteAsync(actors, new Mark(Tags: 0, TagLength: 0, Days: n))),
        ["locks that fence an entity"] = (8, FenceAsync),
        ["conditions of a query"] = (16, (actors, n) => actors.Entities.QueryAsync(QueryWith(n), Cancel)),
        ["days of a job's delay"] = (365, (actors, n) => EnqueueAsync(actors, "", TimeSpan.FromDays(n))),
        ["characters of a job's input"] = (256 * 1024, (actors, n) => EnqueueAsync(actors, Text(n - """{"text":""}""".Length), TimeSpan.Zero)),
    };

    public static TheoryData<string> LimitNames => [.. Limits.Keys];

    [Theory]
    [MemberData(nameof(LimitNames))]
    public async Task The_limit_is_accepted_and_one_more_is_refused(string name)
    {
        var (limit, use) = Limits[name];

        await use(node.Host.Client, limit);

        Assert.True(await Record.ExceptionAsync(() => use(node.Host.Client, limit + 1)) is ActorsException or ArgumentException);
    }

    [Fact]
    public void A_context_has_up_to_8_values()
    {
        using var all = ActorsContext.Empty.EnterScope();
        for (var value = 0; value < 8; value++) _ = ActorsContext.Set($"v{value}", "a");

        Assert.NotNull(Record.Exception(() => ActorsContext.Set("ninth", "a")));
    }

    [Fact]
    public void A_context_has_up_to_1024_bytes()
    {
        using var all = ActorsContext.Empty.EnterScope();
        ActorsContext.Set("a", Text(1023)).Dispose();

        Assert.NotNull(Record.Exception(() => ActorsContext.Set("a", Text(1024))));
    }

    private static string Text(int length) => new('a', length);

    private static Task AddAsync(ActorsClient actors, ExecuteOptions options, string id = "limit")
        => actors.Entities.Get<Counter>(id).ExecuteAsync(new Counter.Add(1), options, Cancel);

    private static Task ExecuteAsync(ActorsClient actors, Mark command)
        => actors.Entities.Get<Marked>("limit").ExecuteAsync(command, cancellationToken: Cancel);

    private static Task EnqueueAsync(ActorsClient actors, string text, TimeSpan delay)
        => actors.Jobs.EnqueueAsync(new Note(text), new JobOptions { Delay = delay }, Cancel);

    private static QueryEntities QueryWith(int conditions)
        => new() { Type = "marked", Where = string.Join(" and ", Enumerable.Range(0, conditions).Select(number => $"a1 > {number}")) };

    private static async Task FenceAsync(ActorsClient actors, int locks)
    {
        for (var number = 0; number < locks; number++)
        {
            await using var held = await actors.Locks.AcquireAsync($"fence-{locks}-{number}", cancellationToken: Cancel);
            await AddAsync(actors, new ExecuteOptions { Fence = new Fence(held.Name, held.FencingToken) }, $"fenced-{locks}");
        }
    }

    public sealed class Node : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync()
            => ActorsTestHost.StartAsync(actors => actors.AddEntity<Marked>().AddJob<Notes, Note>(_ => { }));
    }

    /// <summary>Has the most indexes that a type can have, and one with the most members.</summary>
    [Entity("marked")]
    [Indexed(nameof(Marks.A1)), Indexed(nameof(Marks.A2)), Indexed(nameof(Marks.A3)), Indexed(nameof(Marks.A4))]
    [Indexed(nameof(Marks.A2), nameof(Marks.A1)), Indexed(nameof(Marks.A3), nameof(Marks.A1)), Indexed(nameof(Marks.A4), nameof(Marks.A1))]
    [Indexed(nameof(Marks.A4), nameof(Marks.A3), nameof(Marks.A2), nameof(Marks.A1))]
    public sealed class Marked : Entity<Marks>, IHandle<Mark>
    {
        public HandlerResult Handle(Mark command) => Update(State with { A1 = State.A1 + 1 })
            .Tagged([.. Enumerable.Range(0, command.Tags).Select(tag => $"{tag}".PadRight(command.TagLength, 'a'))])
            .Schedule("again", TimeSpan.FromDays(command.Days), command);
    }

    public sealed record Marks
    {
        public int A1 { get; init; }

        public int A2 { get; init; }

        public int A3 { get; init; }

        public int A4 { get; init; }
    }

    public sealed record Mark(int Tags, int TagLength, int Days) : ICommand<Marked>;

    public sealed record Note(string Text);

    public sealed class Notes : IJob<Note>
    {
        public Task RunAsync(Note input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
