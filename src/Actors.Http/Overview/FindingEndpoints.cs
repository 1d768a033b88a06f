using Actors.Calls;
using Actors.Records;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Overview;

/// <summary>The health of the cluster, as the server judges it.</summary>
internal static class FindingEndpoints
{
    internal const string List = "ListFindings";

    // A silo waits this long for the databases and the other readings, so an earlier retry would only wait again.
    private static readonly TimeSpan CheckWait = TimeSpan.FromSeconds(10);

    internal static void MapFindings(this IEndpointRouteBuilder v1) => v1.MapGet("/findings", ListAsync)
        .WithName(List).WithTags("Cluster")
        .WithSummary("Lists what needs attention, the worst first, with causes and advice. It also answers while a database is down.");

    private static async Task<Ok<FindingListBody>> ListAsync(HttpContext http, GrainCalls calls, CancellationToken cancellationToken)
    {
        AllTenants.Require("The health of the cluster");
        var report = await calls.ReadAsync(
            attempt => calls.Grain<IFindingGrain>(GrainTypes.Findings, "0").CheckAsync(attempt), cancellationToken, CheckWait)
            .ConfigureAwait(false);
        var caller = Caller.Of(http);
        var items = report.Items.Select(finding => Of(finding, showsPrivate: NeedOf(finding.Subject) is { } need && caller.Can(need)));
        return TypedResults.Ok(new FindingListBody(report.CheckedAt, [.. items]));
    }

    internal static FindingBody Of(Finding finding, bool showsPrivate) => new(
        WireNames.Of(finding.Code),
        finding.Severity,
        finding.Cause,
        showsPrivate ? finding.PrivateDetail ?? finding.Detail : finding.Detail,
        finding.Advice,
        finding.Count,
        finding.HasMore ? true : null,
        finding.Since,
        Of(finding.Subject));

    /// <summary>The text of an error can quote contents, which the right to see the cluster does not include.</summary>
    private static Need? NeedOf(FindingSubject subject) => subject switch
    {
        { Name: null } => null,
        { Kind: SubjectKind.Saga or SubjectKind.Job } => new(Need.Sagas, Verb.Read, $"{subject.Name}/{subject.Id}", IsPrefix: false),
        { Kind: SubjectKind.Subscription } => new(Need.Subscriptions, Verb.Read, subject.Name, IsPrefix: false),
        { Kind: SubjectKind.Schedule } => new(Need.Schedules, Verb.See, subject.Name, IsPrefix: false),
        { Kind: SubjectKind.Outbox } => new(Need.Outboxes, Verb.Read, subject.Name, IsPrefix: false),
        _ => null,
    };

    private static FindingSubjectBody Of(FindingSubject subject)
    {
        var body = new FindingSubjectBody(subject.Kind, subject.Name, subject.Id, Filter: null);
        if (subject.Filter is not { } filter) return body;

        var definition = subject.Kind == SubjectKind.Job ? null : subject.Name;
        var name = subject.Kind == SubjectKind.Job ? subject.Name : null;
        return body with { Filter = new FindingFilterBody(filter.Status, definition, name, filter.Step, filter.Code, filter.Tag) };
    }

    /// <summary>What needs attention.</summary>
    /// <param name="CheckedAt">When the databases were asked. The other readings are shared, and can be some seconds older.</param>
    /// <param name="Items">The findings, the worst first.</param>
    internal sealed record FindingListBody(DateTimeOffset CheckedAt, IReadOnlyList<FindingBody> Items);

    /// <summary>Something that an operator should know.</summary>
    /// <param name="Code">The rule that has found it, such as 'sagas-stuck'. Later releases can add codes.</param>
    /// <param name="Severity">How urgent it is.</param>
    /// <param name="Cause">One sentence, without its period.</param>
    /// <param name="Detail">The underlying error or reason. A text that can quote data needs the right to read the subject.</param>
    /// <param name="Advice">What to do.</param>
    /// <param name="Count">How many sagas, jobs, events or messages it concerns; otherwise 1.</param>
    /// <param name="HasMore">True if there can be more than 'count'.</param>
    /// <param name="Since">Since when, if that is known.</param>
    /// <param name="Subject">What it is about.</param>
    internal sealed record FindingBody(
        string Code,
        FindingSeverity Severity,
        string Cause,
        string? Detail,
        string Advice,
        long Count,
        bool? HasMore,
        DateTimeOffset? Since,
        FindingSubjectBody Subject);

    /// <summary>What a finding is about.</summary>
    /// <param name="Kind">Its kind.</param>
    /// <param name="Name">The saga definition, the job's name, the entity type, or the name of anything else.</param>
    /// <param name="Id">One of the affected sagas, jobs or entities.</param>
    /// <param name="Filter">The query of GET /v1/sagas or GET /v1/jobs that lists the affected ones.</param>
    internal sealed record FindingSubjectBody(SubjectKind Kind, string? Name, string? Id, FindingFilterBody? Filter);

    /// <summary>The query of a list of sagas or jobs.</summary>
    /// <param name="Status">Their status.</param>
    /// <param name="Definition">The definition of the sagas.</param>
    /// <param name="Name">The name of the jobs.</param>
    /// <param name="Step">The step of the sagas.</param>
    /// <param name="Code">The code of their error.</param>
    /// <param name="Tag">A tag that they have.</param>
    internal sealed record FindingFilterBody(string? Status, string? Definition, string? Name, string? Step, string? Code, string? Tag);
}
