using Actors.Outboxes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Outboxes;

public sealed class OutboxDirectoryTests
{
    private const string Name = "Orders.Db";

    private static readonly FailedMessage One = new(Guid.NewGuid(), "entity/stock/a", "sell", 1, "sold-out", "It is sold out.");
    private static readonly FailedMessage Other = One with { Id = Guid.NewGuid() };
    private static readonly ActOnOutbox Drop = new(Name, One.Id, OutboxVerb.Drop);

    private readonly FakeTimeProvider _time = new();
    private readonly OutboxDirectory _outboxes;

    public OutboxDirectoryTests() => _outboxes = new OutboxDirectory(_time, NullLogger.Instance);

    [Fact]
    public async Task Instances_show_each_message_once_whether_or_not_they_share_a_database()
    {
        Report(new FakeProcess(One));
        Report(new FakeProcess(One));
        Report(new FakeProcess(Other));

        var failures = Assert.Single(await _outboxes.ListAsync(Cancel)).Failures;

        Assert.Equal(2, failures.Count);
        Assert.Equivalent(new[] { One.Id, Other.Id }, failures.Oldest.Select(message => message.Id), strict: true);
    }

    [Fact]
    public async Task Applications_with_the_same_context_do_not_hide_each_other()
    {
        Report(new FakeProcess(One), OutboxRules.NameOf("Orders", "Db"));
        Report(new FakeProcess(Other), OutboxRules.NameOf("Mail room/2", "Db"));
        Report(new FakeProcess(), OutboxRules.NameOf("Billing", "Db"));

        Assert.Equal(["Mail-room-2.Db", "Orders.Db"], (await _outboxes.ListAsync(Cancel)).Select(outbox => outbox.Name));
    }

    [Fact]
    public async Task A_process_that_hangs_is_shown_as_not_answering()
    {
        Report(new FakeProcess(One, Other) { Hangs = true });

        var outbox = Assert.Single(await AfterTimeoutAsync(_outboxes.ListAsync(Cancel)));

        Assert.Equal((false, 2), (outbox.IsAnswering, outbox.Failures.Count));
    }

    [Fact]
    public async Task Processes_that_hang_and_go_on_reporting_are_shown_as_not_answering()
    {
        FakeProcess[] processes = [new(One) { Hangs = true }, new(One) { Hangs = true }];
        foreach (var process in processes) Report(process);

        var listing = _outboxes.ListAsync(Cancel);
        foreach (var process in processes) Report(process);

        Assert.False(Assert.Single(await AfterTimeoutAsync(listing)).IsAnswering);
    }

    [Fact]
    public async Task A_process_that_hangs_does_not_hide_the_answer_of_another()
    {
        Report(new FakeProcess(One));
        Report(new FakeProcess(One) { Hangs = true });

        Assert.Equal([One], Assert.Single(await AfterTimeoutAsync(_outboxes.ListAsync(Cancel))).Failures.Oldest);
    }

    [Fact]
    public async Task A_process_that_has_ended_is_shown_without_a_wait_for_a_day()
    {
        Report(new FakeProcess(One) { Hangs = true });
        _time.Advance(OutboxDirectory.SilenceMax);

        Assert.False(Assert.Single(await _outboxes.ListAsync(Cancel)).IsAnswering);
        Assert.Equal(OutboxOutcome.NoProcess, await _outboxes.ActAsync(Drop, Cancel));
        _time.Advance(OutboxDirectory.Memory);
        Assert.Empty(await _outboxes.ListAsync(Cancel));
    }

    [Fact]
    public async Task A_successor_without_failures_ends_the_alarm()
    {
        Report(new FakeProcess(One) { Hangs = true });
        Report(new FakeProcess());

        Assert.Empty(await AfterTimeoutAsync(_outboxes.ListAsync(Cancel)));
    }

    [Fact]
    public async Task An_instance_without_failures_does_not_hide_one_that_has_some()
    {
        Report(new FakeProcess(One));
        Report(new FakeProcess());

        Assert.Equal([One], Assert.Single(await _outboxes.ListAsync(Cancel)).Failures.Oldest);
    }

    [Fact]
    public async Task An_action_reaches_one_process_that_has_the_message()
    {
        FakeProcess[] processes = [new(One), new(One), new(Other), new(One) { Hangs = true }];
        foreach (var process in processes) Report(process);

        Assert.Equal(OutboxOutcome.Done, await AfterTimeoutAsync(_outboxes.ActAsync(Drop, Cancel)));
        Assert.Equal(1, processes.Sum(process => process.Actions));
    }

    [Fact]
    public async Task An_action_without_an_answer_is_not_reported_as_refused()
    {
        Report(new FakeProcess(Other));
        Assert.Equal(OutboxOutcome.NotFound, await _outboxes.ActAsync(Drop, Cancel));
        Report(new FakeProcess(One) { Hangs = true });

        Assert.Equal(OutboxOutcome.Unknown, await AfterTimeoutAsync(_outboxes.ActAsync(Drop, Cancel)));
    }

    private void Report(FakeProcess process, string name = Name)
    {
        _time.Advance(TimeSpan.FromMilliseconds(1));
        _outboxes.Note(new OutboxReport(name, process.Failed), process);
    }

    private Task<T> AfterTimeoutAsync<T>(Task<T> request)
    {
        _time.Advance(OutboxRules.AnswerTimeout);
        return request.WaitAsync(Support.Eventually.DefaultTimeout, Cancel);
    }
}
