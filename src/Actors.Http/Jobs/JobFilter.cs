using Actors.Requests;
using Actors.Sagas;
using Microsoft.AspNetCore.Http;

namespace Actors.Jobs;

/// <summary>The conditions in the query by which jobs are listed, counted and retried, except for the status.</summary>
internal sealed record JobFilter(ListJobs Request) : IRequestParameter<JobFilter>
{
    public static JobFilter Read(HttpRequest request, string name) => new(new ListJobs
    {
        Name = SagaFilter.Text(request, "name"),
        Prefix = SagaFilter.Text(request, "prefix") ?? "",
        Code = SagaFilter.Text(request, "code"),
        Tag = SagaFilter.Text(request, "tag"),
        IsDue = ReadDue(request),
        AsOf = AsOf.Read(request),
    });

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        ParameterDescription.Query<string>("name", "The name of the jobs."),
        ParameterDescription.Query<string>("prefix", "The beginning of the id."),
        ParameterDescription.Query<string>("code", "The code of the error."),
        ParameterDescription.Query<string>("tag", "A tag that the job was enqueued with."),
        ParameterDescription.Query<bool>("due", "Only jobs that wait in the queue: 'true' if their time has come, 'false' if it has not."),
        AsOf.Parameter,
    ];

    private static bool? ReadDue(HttpRequest request) => SagaFilter.Text(request, "due") switch
    {
        null => null,
        "true" => true,
        "false" => false,
        var other => throw RequestHeaders.Refuse($"'due' is '{other}'. Use 'true' or 'false', or leave it out."),
    };
}

/// <summary>An order of jobs.</summary>
internal enum JobOrder
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>By name and id.</summary>
    Id = 1,

    /// <summary>The job that was enqueued last comes first.</summary>
    Newest = 2,
}
