using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Actors.Feed;
using Actors.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;
using static Actors.Leaders.LeaderBodies;

namespace Actors.Leaders;

/// <summary>Roles over HTTP.</summary>
internal static class LeaderEndpoints
{
    internal static void MapLeaders(this IEndpointRouteBuilder v1)
    {
        var roles = v1.MapGroup("/roles").WithTags("Roles");
        roles.MapPut("/{role}/candidates/{id}", CampaignAsync).WithName("Campaign")
            .WithSummary("Campaigns for a role. Repeat it as a heartbeat, both to keep leading and to keep waiting.")
            .ProducesProblems(NotLeader, TooManyCandidates);
        roles.MapDelete("/{role}/candidates/{id}", ResignAsync).WithName("Resign")
            .WithSummary("Resigns, or stops waiting to lead. 'handOffTo' names the candidate that leads next. Safe to repeat.")
            .ProducesProblems(NotLeader);
        roles.MapDelete("/{role}/leader", BreakAsync).WithName("BreakTerm")
            .WithSummary("Ends the term in 'If-Match' and elects the next candidate. For operators: the leader may still be working.")
            .ProducesProblems(PreconditionFailed, PreconditionRequired);
        roles.MapPost("/{role}/handovers", HandOverAsync).WithName("HandOverRole")
            .WithSummary("Asks the leader of the term in 'If-Match' to stop its work and resign. The next leader is elected when it has.")
            .ProducesProblems(PreconditionFailed, PreconditionRequired);
        roles.MapPut("/{role}/value", ProclaimAsync).WithName("Proclaim")
            .WithSummary("Sets the value that observers see while this leader's term lasts.").ProducesProblems(NotLeader);
        roles.MapPut("/{role}/policy", SetPolicyAsync).WithName("SetRolePolicy")
            .WithSummary("Sets who a role elects, how many lead at the same time, and whether better candidates replace leaders.");
        roles.MapGet("/{role}/policy", GetPolicyAsync).WithName("GetRolePolicy").WithSummary("Returns a role's policy.");
        roles.MapGet("/{role}/observe", ObserveAsync).WithName("ObserveRole")
            .WithSummary("Streams a role as server-sent events: as it is now, and after each change.")
            .Produces<RoleBody>(StatusCodes.Status200OK, "text/event-stream").WithMetadata(RequestLoad.Streams);
        roles.MapGet("/{role}", DescribeAsync).WithName("DescribeRole")
            .WithSummary("Returns a role. With 'If-None-Match' and 'Prefer: wait=N' it waits for the next change.")
            .Produces(StatusCodes.Status304NotModified);
        roles.MapGet("/{role}/terms", TermsAsync).WithName("ListTerms").WithSummary("Lists a role's latest terms, newest first.");
        roles.MapGet("", ListAsync).WithName("ListRoles")
            .WithSummary("Lists roles by name. Their waiting candidates and their terms are only included if you ask for them.").ProducesProblems(InvalidCursor);
    }

    private static async Task<Ok<StandingBody>> CampaignAsync(
        ActorsClient actors, string role, string id, Body<CampaignBody> body, CancellationToken cancellationToken)
    {
        var campaign = new Campaign
        {
            Candidate = id,
            Ttl = Seconds.ReadTtl(body.Value.TtlSeconds),
            Priority = body.Value.Priority ?? 0,
            Value = body.Value.Value,
            Metadata = MetadataBody.Read(body.Value.Metadata),
            Labels = MetadataBody.Read(body.Value.Labels),
            ExpectedTerm = body.Value.ExpectedTerm,
            Instance = body.Value.Instance,
        };
        return TypedResults.Ok(await actors.Leaders.HeartbeatAsync(role, campaign, cancellationToken).ConfigureAwait(false) switch
        {
            LeaderReply.Leading leading => Of(id, leading),
            LeaderReply.Following following => Of(following),
            LeaderReply.Refused refused => throw new RefusedException(refused.Refusal),
            var reply => throw new InvalidOperationException($"Unexpected reply to a campaign: '{reply}'."),
        });
    }

    private static async Task<Results<NoContent, Ok<ResignedBody>>> ResignAsync(
        ActorsClient actors, string role, string id, QueryNumber term, string? handOffTo, string? instance, CancellationToken cancellationToken)
    {
        var resign = new Resign { Candidate = id, Term = term.Value, HandOffTo = handOffTo, Instance = instance };
        var left = await actors.Leaders.ResignAsync(role, resign, cancellationToken).ConfigureAwait(false);
        return handOffTo is null ? TypedResults.NoContent() : TypedResults.Ok(new ResignedBody(left.EndedTerm, left.Successor, left.SuccessorTerm));
    }

    private static async Task<NoContent> BreakAsync(
        ActorsClient actors, string role, IfMatchOne term, Body<BreakTermBody> body, CancellationToken cancellationToken)
    {
        await actors.Leaders.BreakAsync(role, term.Value, body.Value.Reason, cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private static async Task<Accepted> HandOverAsync(
        ActorsClient actors, string role, IfMatchOne term, Body<HandOverBody> body, CancellationToken cancellationToken)
    {
        await actors.Leaders.HandOverAsync(role, term.Value, body.Value.Reason, body.Value.Successor, cancellationToken).ConfigureAwait(false);
        return TypedResults.Accepted((string?)null);
    }

    private static async Task<Ok<ProclaimedBody>> ProclaimAsync(
        ActorsClient actors, string role, Body<ProclaimBody> body, CancellationToken cancellationToken)
    {
        var proclaim = new Proclaim { Candidate = body.Value.Candidate, Term = body.Value.Term, Value = body.Value.Value };
        var proclaimed = await actors.Leaders.ProclaimAsync(role, proclaim, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ProclaimedBody(proclaimed.Term, proclaimed.Version));
    }

    private static async Task<Ok<PolicyBody>> SetPolicyAsync(ActorsClient actors, string role, Body<PolicyBody> body, CancellationToken cancellationToken)
    {
        var policy = body.Value.Read();
        await actors.Leaders.SetPolicyAsync(role, policy, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(PolicyBody.From(policy));
    }

    private static async Task<Ok<PolicyBody>> GetPolicyAsync(ActorsClient actors, string role, CancellationToken cancellationToken)
        => TypedResults.Ok(PolicyBody.From(await actors.Leaders.GetPolicyAsync(role, cancellationToken).ConfigureAwait(false)));

    private static async Task<IResult> ObserveAsync(ActorsClient actors, string role, LastEventId last, CancellationToken cancellationToken)
    {
        var seen = last.ToVersion();

        // The role is read once before the stream begins, so that an invalid name gets a problem and not a broken stream.
        await actors.Leaders.DescribeAsync(role, cancellationToken).ConfigureAwait(false);
        return new EventStream<RoleBody>(StreamAsync(actors.Leaders.ObserveAsync(role, seen, cancellationToken), cancellationToken));
    }

    private static async IAsyncEnumerable<SseItem<RoleBody?>> StreamAsync(
        IAsyncEnumerable<LeaderDescription> roles, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var role in roles.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            yield return new SseItem<RoleBody?>(Of(role), "role") { EventId = role.Version.ToString(CultureInfo.InvariantCulture) };
        }
    }

    private static async Task<Versioned<RoleBody>> DescribeAsync(
        ActorsClient actors, string role, Wait wait, IfNoneMatch known, CancellationToken cancellationToken)
    {
        var found = known.Newest() is { } newest
            ? await actors.Leaders.WaitAsync(role, newest, wait.Time, cancellationToken).ConfigureAwait(false)
            : await actors.Leaders.DescribeAsync(role, cancellationToken).ConfigureAwait(false);
        return new Versioned<RoleBody>(Of(found), found.Version, known.Tags);
    }

    private static async Task<Ok<ListBody<TermBody>>> TermsAsync(ActorsClient actors, string role, CancellationToken cancellationToken)
    {
        var found = await actors.Leaders.DescribeAsync(role, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<TermBody>([.. found.Terms.Select(Of)]));
    }

    private static async Task<Ok<ListBody<RoleBody>>> ListAsync(
        ActorsClient actors, string? prefix, QueryWords<RolePart> include, Page page, CancellationToken cancellationToken)
    {
        var request = new ListRoles
        {
            Prefix = prefix ?? "",
            Limit = page.Limit,
            Cursor = page.Cursor,
            IncludeCandidates = include.Values.Contains(RolePart.Candidates),
        };
        var found = await actors.Leaders.ListAsync(request, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<RoleBody>([.. found.Items.Select(role => Of(role, include.Values.Contains(RolePart.Terms)))], found.NextCursor));
    }
}
