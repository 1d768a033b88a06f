using System.Globalization;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobHost;
using static Actors.Tests.Records.BadRecordHost;

namespace Actors.Tests.Records;

/// <summary>A write that the store refuses for good is not repeated, and holds nothing else back.</summary>
public sealed class RefusedWriteTests(BadRecordHost node) : IClassFixture<BadRecordHost>
{
    [Fact]
    public async Task An_error_that_mentions_the_mark_of_secrets_is_stored()
    {
        var job = await node.EnqueueAsync(new Fragile(), () => _ = int.Parse("$actors-secret", CultureInfo.InvariantCulture));

        Assert.Contains("$actors-secret", (await StopAsync(job)).Error!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_whose_error_is_refused_fails_and_other_jobs_run()
    {
        var job = await node.EnqueueAsync(new Fragile(), () => throw new FormatException(QuotedSecret));

        Assert.Equal((JobStatus.Failed, 2), ((await StopAsync(job)).Status, node.Script.CallsOf(job.Id).Length));
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(await node.EnqueueAsync(new Fragile(), () => { }))).Status);
    }

    [Fact]
    public async Task A_job_whose_progress_is_refused_succeeds_once()
    {
        node.Script.Work["progress"] = (context, _, token) => Task.Run(() => context.ReportProgress(50, QuotedSecret), token);
        var job = await node.Client.Jobs.EnqueueAsync(new Fragile(), new() { Id = "progress" }, Cancel);

        Assert.Equal((JobStatus.Succeeded, 1), ((await StopAsync(job)).Status, node.Script.CallsOf(job.Id).Length));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_exception_without_a_message_uses_an_attempt(bool messageThrows)
    {
        var job = await node.EnqueueAsync(new Fragile(), () => throw new MuteException(messageThrows));

        Assert.Equal((JobStatus.Failed, 2), ((await StopAsync(job)).Status, node.Script.CallsOf(job.Id).Length));
    }

    [Fact]
    public async Task A_saga_whose_outcome_is_refused_is_stuck()
    {
        var saga = await node.Client.Sagas.StartAsync("refused", new Quote(), cancellationToken: Cancel);

        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status == SagaStatus.Stuck);
        Assert.Single(node.Script.CallsOf("refused"));
    }

    [Fact]
    public async Task An_event_whose_error_is_refused_becomes_a_dead_letter()
    {
        await node.Client.Entities.Get<Box>("quoted").ExecuteAsync(new Fill("a"), cancellationToken: Cancel);

        await Eventually.HoldsAsync(
            async () => await node.Client.Subscriptions.DescribeAsync("quoter", Cancel) is { Failed: [{ RetryAt: null }] });
    }

    [Fact]
    public async Task A_refused_command_is_final_and_those_that_share_its_commit_succeed()
    {
        var box = node.Client.Entities.Get<Box>("shared");
        string[] names = ["a", "b", "$actors-secret", "c", "d"];

        var outcomes = await Task.WhenAll(
            names.Select(name => Record.ExceptionAsync(() => box.ExecuteAsync(new Fill(name), cancellationToken: Cancel)).AsTask()));

        Assert.Equal([true, true, false, true, true], outcomes.Select(outcome => outcome is null));
        var refusal = Assert.IsType<ActorsException>(outcomes[2], exactMatch: false);
        Assert.False(refusal.IsTransient);
        Assert.Contains("Actors:Storage:SecretKeys", refusal.Message, StringComparison.Ordinal);
    }

    private sealed class MuteException(bool throws) : Exception
    {
        public override string Message => throws ? Throw() : null!;

        private static string Throw() => throw new NotSupportedException();
    }
}
