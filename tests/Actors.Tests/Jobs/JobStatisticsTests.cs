using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobDesk;

namespace Actors.Tests.Jobs;

/// <summary>An operator sees whether the cluster keeps up with each class of jobs.</summary>
public sealed class JobStatisticsTests(JobDesk desk) : IClassFixture<JobDesk>
{
    private const long Minute = 30_000_000;

    private static readonly JobOptions Later = new() { Delay = TimeSpan.FromDays(7) };

    [Fact]
    public async Task A_class_has_its_unfinished_jobs_and_its_rate()
    {
        await desk.AddAsync(new Counted(), JobStatus.Succeeded);
        await desk.AddAsync(new Counted(), JobStatus.Succeeded);
        await desk.AddAsync(new Counted("fail"), JobStatus.Failed);
        var rates = await desk.ClassAsync("counted", _ => true);
        await desk.AddAsync(new Counted("throw"), JobStatus.Retrying);
        await desk.AddAsync(new Counted(), JobStatus.Scheduled, Later);
        await desk.AddAsync(new Counted("hang"), JobStatus.Running);
        for (var i = 0; i < 3; i++) await desk.Jobs.EnqueueAsync(new Counted("hang"), cancellationToken: Cancel);

        var jobs = await desk.ClassAsync("counted", one => (int)one["waiting"]! == 3 && (int)one["running"]! == 1);

        Assert.Equal((2, 1, 1), ((int)jobs["later"]!, (int)jobs["retrying"]!, (int)jobs["failed"]!));
        Assert.Equal((2, 1), (Sum(rates["succeededPerMinute"]), Sum(rates["failedPerMinute"])));
    }

    [Fact]
    public async Task A_job_that_waits_for_its_time_has_no_age()
    {
        await desk.AddAsync(new Chore(), JobStatus.Scheduled, Later);

        var jobs = await desk.ClassAsync("chore", one => (int)one["later"]! == 1);

        Assert.Equal((0, null), ((int)jobs["waiting"]!, jobs["ageSeconds"]));
    }

    [Fact]
    [SecondTier]
    public async Task A_class_whose_job_has_waited_for_an_hour_is_behind_unless_it_is_paused()
    {
        await desk.AddAsync(new Slow(), JobStatus.Running);
        await desk.AddAsync(new Slow(), JobStatus.Scheduled);
        Assert.Null((await desk.ClassAsync("slow", one => (int)one["waiting"]! == 1))["behind"]);

        await desk.Api.Host.AdvanceAsync(JobStatistics.AgeMax + TimeSpan.FromMinutes(1));

        await desk.ClassAsync("slow", one => one["behind"] is not null);
        await UntilAgeAsync("slow", age => age > JobStatistics.AgeMax.TotalSeconds);
        var output = await desk.RunAsync("""actors job classes; actors doctor; echo "doctor: $?" """);
        Assert.Matches(@"(?s)slow +1 +3\d\d\d.*The jobs slow are behind\. The oldest has been due for 6\d minutes.*doctor: 1", output);

        await desk.Api.OkAsync("POST job-classes/slow/actions/pause", "{'reason':'The printer is out.'}");

        Assert.Null((await desk.ClassAsync("slow", one => $"{one["pause"]?["reason"]}" == "The printer is out."))["behind"]);
        await UntilAgeAsync("slow", age => age == 0);
        output = await desk.RunAsync("actors doctor -o json");
        Assert.Matches("\"warning\".*slow are paused.*The printer is out.*actors job resume slow", output);
        Assert.DoesNotMatch("slow (are behind|is delayed)", output);
    }

    [Fact]
    public void Rates_add_up_the_last_report_of_each_silo()
    {
        var rates = new ClusterRates();
        var (stopped, living) = (Guid.NewGuid(), Guid.NewGuid());
        rates.Replace(new(stopped, Minute - 2, [new("mail", Minute - 2, 5, 1), new("other", Minute - 2, 9, 9)]), Minute - 2);
        rates.Replace(new(living, Minute - 2, [new("mail", Minute - 2, 1, 0)]), Minute - 2);
        rates.Replace(new(living, Minute - 2, [new("mail", Minute - 2, 2, 0), new("mail", Minute + 1, 3, 0)]), Minute);

        var mail = Assert.Single(rates.AddTo([new() { Name = "mail" }], Minute));

        Assert.Equal<long>([7, 0, 3], mail.SucceededPerMinute);
        Assert.Equal<long>([1, 0, 0], mail.FailedPerMinute);
    }

    [Fact]
    public void Rates_cover_one_hour()
    {
        var rates = new ClusterRates();
        rates.Replace(new(Guid.NewGuid(), Minute - 500, [new("mail", Minute - 60, 5, 0), new("mail", Minute - 59, 2, 0)]), Minute);

        var succeeded = Assert.Single(rates.AddTo([new() { Name = "mail" }], Minute)).SucceededPerMinute;

        Assert.Equal((60, 2, 2), (succeeded.Length, succeeded[0], succeeded.Sum()));
    }

    private static int Sum(JsonNode? minutes) => minutes!.AsArray().Sum(count => (int)count!);

    /// <summary>The listener also hears other hosts of this process. No job of that class waits on them.</summary>
    private async Task UntilAgeAsync(string name, Predicate<double> holds)
    {
        List<double> ages = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "actors.job.age") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, age, tags, _) =>
        {
            if (name.Equals(tags[0].Value)) ages.Add(age);
        });
        listener.Start();

        await Eventually.StepAsync(IsReached, () => desk.Api.Host.AdvanceAsync(TimeSpan.FromSeconds(5)));

        bool IsReached()
        {
            ages.Clear();
            listener.RecordObservableInstruments();
            return ages.Count > 0 && holds(ages.Max());
        }
    }
}
