using Actors.Jobs;
using Actors.Records;
using Actors.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

/// <summary>A silo that runs a job does not answer the sweeper of another, and the membership table still lists it.</summary>
public sealed class SilentOwnerTests
{
    [Fact]
    [SecondTier]
    public async Task A_silo_that_does_not_answer_keeps_its_job()
    {
        var errands = new Errands();
        var builder = new InProcessTestClusterBuilder(2);
        builder.AddActors(actors =>
        {
            errands.AddTo(actors.AddJob<SendMail>());
            actors.Services.AddSingleton<IOutgoingGrainCallFilter, LostSweeps>();
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var jobs = cluster.Silos[0].ServiceProvider.GetRequiredService<ActorsClient>().Jobs;
        var job = await jobs.EnqueueAsync(new Mail(), cancellationToken: Cancel);
        await errands.UntilBegunAsync(job.Id);
        var other = cluster.Silos.Single(silo => !silo.SiloAddress.Equals(errands.SiloOf(job.Id))).ServiceProvider;
        var membership = other.GetRequiredService<IClusterMembershipService>();
        await Eventually.HoldsAsync(() => membership.CurrentSnapshot.GetSiloStatus(errands.SiloOf(job.Id)) == SiloStatus.Active);

        var sweep = other.GetRequiredService<JobRouter>().WakeAsync(RecordKey.Create("saga/mail", job.Id), Cancel);
        var fault = await Record.ExceptionAsync(() => sweep.WaitAsync(Eventually.DefaultTimeout, Cancel));
        errands.End(job.Id);

        Assert.Equal(JobStatus.Succeeded, (await job.WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.Single(errands.Begun);
        Assert.Equal(ActorsErrorCode.OutcomeUnknown, Assert.IsType<RecordFaultException>(fault).Code);
    }

    internal sealed class LostSweeps : IOutgoingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context)
        {
            var isSweep = context.Request.GetArgumentCount() > 0 && context.Request.GetArgument(0) is WakeJob;
            return isSweep ? Task.FromException(new TimeoutException("The silo is silent.")) : context.Invoke();
        }
    }
}
