using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Reads the jobs of a unit test from the outbox's table. So a rollback or a forgotten save shows none, and another context sees them too.
/// </summary>
internal static class UnitTestJobs
{
    private const string CallMember = "call";

    private static long s_calls;

    /// <summary>Adds a member to the body of a job's message, which otherwise has only the time that results from the options.</summary>
    internal static void KeepOptions(OutboxMessage message, JobOptions? options)
    {
        var call = new Call(Interlocked.Increment(ref s_calls), options ?? new JobOptions());
        var body = JsonNode.Parse(message.Body)!;
        body[CallMember] = JsonSerializer.SerializeToNode(call);
        message.Body = body.ToJsonString();
    }

    internal static List<EnqueuedJob<TInput>> Read<TInput>(DbContext context)
        where TInput : class
    {
        OutboxTable.RequireInModel(context);
        var kind = SagaKeys.Kind(JobAttribute.NameOf(typeof(TInput)));
        var messages = context.Set<OutboxMessage>().IgnoreQueryFilters().AsNoTracking().ToList().FindAll(message => message.Kind == kind);
        foreach (var message in messages) message.Context = MessageMetadata.Read(message)?.Context ?? ActorsContext.Empty;
        var ofTargets = messages.ToLookup(message => message.Target);
        var jobs = from message in messages
                   where message.IsJob
                   let request = Messages.ReadJob(message)
                   where request.InputType == JobRequest.NameOfType(typeof(TInput))
                   let call = JsonNode.Parse(message.Body)![CallMember].Deserialize<Call>() ?? new Call(Number: 0, new JobOptions())
                   let input = ActorsJson.ReadStored<TInput>(request.Input)
                   let isCancelled = IsCancelled(message, [.. ofTargets[message.Target]])
                   orderby call.Number
                   select new EnqueuedJob<TInput>(message.Key, input, call.Options, message.Context, isCancelled);
        return [.. jobs];
    }

    /// <summary>The numbers order different saves. Within one save, each message names the one that it follows.</summary>
    private static bool IsCancelled(OutboxMessage job, List<OutboxMessage> ofTarget)
    {
        var later = ofTarget.FindAll(message => message.Sequence > job.Sequence);
        for (var message = job; message is not null; message = ofTarget.Find(earlier => earlier.Id == message.Follows))
        {
            later.Remove(message);
        }

        return later.Exists(message => message.Type == MessageType.CancelJob && message.MayReach(job));
    }

    /// <summary>One call of <c>Enqueue</c>.</summary>
    /// <param name="Number">Orders the calls. EF Core inserts the rows of one save in any order.</param>
    /// <param name="Options">Its options.</param>
    private sealed record Call(long Number, JobOptions Options);
}
