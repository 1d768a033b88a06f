using System.Text.Json.Nodes;
using Actors.Cli;
using Actors.Cli.Api;
using Actors.Cli.Store;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Growth;

/// <summary>What the command says while it follows the addition of 'b'. A null reading is a server that does not answer.</summary>
public sealed class PlanWatchTests
{
    private const string Running = "'plan':{'action':'add','database':'b','moved':128,'total':512,'cancelled':false";

    private readonly List<string> _lines = [];

    [Fact]
    public async Task It_survives_a_restart_and_names_an_obstacle_once()
    {
        var blocked = Store("0-895", $"{Running},'obstacle':'The disk is full.'}}");

        Assert.Equal(ExitCodes.Done, await FollowAsync(Store("0-895", $"{Running}}}"), null, null, blocked, blocked, Store("0-511")));
        Assert.Equal(
            [
                "[#######.......................] 128 of 512 slots",
                "The server does not answer. Waiting for it: the plan continues while any silo runs.",
                "Obstacle: The disk is full. The plan keeps trying.",
                "The database 'b' is added.",
            ],
            _lines);
    }

    [Fact]
    public async Task A_plan_that_disappears_with_one_slot_left_is_no_success()
        => Assert.Equal(ExitCodes.Conflict, await FollowAsync(Store("0-511,700")));

    [Fact]
    public async Task A_reading_from_before_the_plan_does_not_end_the_wait()
        => Assert.Equal(ExitCodes.Done, await FollowAsync(Store("0-1023"), Store("0-895", $"{Running}}}"), Store("0-511")));

    [Fact]
    public async Task A_source_that_is_down_does_not_look_drained()
        => Assert.Equal(ExitCodes.Conflict, await FollowAsync(Store("", isHealthy: false), Store("0-1023")));

    [Fact]
    public async Task It_gives_up_on_a_server_that_stays_away() => Assert.Equal(ExitCodes.Unavailable, await FollowAsync([null]));

    [Theory]
    [InlineData("{'id':'b','role':'spare','healthy':true}", "", "The database 'b' is a spare")]
    [InlineData("{'id':'b','role':'removed','healthy':false}", "", "The database 'b' was removed")]
    [InlineData("{'id':'b','role':'member','lockSlots':'7','healthy':true}", "", "The database 'b' has only locks")]
    [InlineData("{'id':'b','role':'spare','healthy':false}", "", null)]
    [InlineData("{'id':'b','role':'spare','healthy':true}", $"{Running}}}", null)]
    public void Show_names_the_next_step_of_a_database(string database, string more, string? step)
        => Assert.Equal(step, ShowCommand.NextSteps(Parse($"{{'databases':[{database}],{more}}}")).SingleOrDefault()?.Split('.')[0]);

    private static JsonNode Store(string slots, string more = "", bool isHealthy = true)
        => Parse($"{{'databases':[{{'id':'a','slots':'{slots}','lockSlots':'0-1023','healthy':{JsonValue.Create(isHealthy)}}}],{more}}}");

    private static JsonNode Parse(string json)
        => JsonNode.Parse(json.Replace('\'', '"'), documentOptions: new() { AllowTrailingCommas = true })!;

    /// <summary>The last reading repeats.</summary>
    private async Task<int> FollowAsync(params JsonNode?[] readings)
    {
        var time = new FakeTimeProvider();
        using var bar = new PlanBar(_lines.Add, time) { InPlace = false };
        var watch = new PlanWatch("add", "b", [Parse("{'from':'a','to':'b','slots':'512-1023','lockSlots':''}")], bar, time);
        var count = 0;
        var following = watch.FollowAsync(ReadAsync, TestContext.Current.CancellationToken);
        await Eventually.StepAsync(() => following.IsCompleted, AdvanceAsync);
        return await following;

        Task AdvanceAsync()
        {
            time.Advance(count < readings.Length + 5 ? TimeSpan.FromSeconds(0.5) : TimeSpan.FromMinutes(1));
            return Task.CompletedTask;
        }

        Task<JsonNode> ReadAsync() => readings[Math.Min(count++, readings.Length - 1)] is { } store
            ? Task.FromResult(store)
            : throw ApiException.Unreachable("http://127.0.0.1:7400", new IOException("Refused"));
    }
}
