using System.Reflection;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Records;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Orleans.Hosting;

/// <summary>Registers jobs. They are validated when the silo starts.</summary>
public static class JobActorsBuilderExtensions
{
    /// <summary>Registers all classes of an assembly that implement <see cref="IJob{TInput}"/>. The start fails if it has none.</summary>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddJobs(typeof(SendMail).Assembly));
    /// </code>
    /// </example>
    public static ActorsBuilder AddJobs(this ActorsBuilder actors, Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentNullException.ThrowIfNull(assembly);
        var jobs = assembly.GetTypes().SelectMany(JobRegistration.Of).ToList();
        foreach (var job in jobs) Add(actors, job);
        if (jobs.Count == 0) actors.Services.AddSingleton(new EmptyAssembly(assembly, "job"));
        return actors;
    }

    /// <summary>Registers a class that implements <see cref="IJob{TInput}"/>, also as a scoped service.</summary>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddJob&lt;SendMail&gt;());
    /// </code>
    /// </example>
    /// <exception cref="ActorsSetupException">The class is abstract, or no job.</exception>
    public static ActorsBuilder AddJob<TJob>(this ActorsBuilder actors)
        where TJob : class
    {
        ArgumentNullException.ThrowIfNull(actors);
        var jobs = JobRegistration.Of(typeof(TJob));
        if (jobs.Count == 0)
        {
            throw new ActorsSetupException(
                $"{TypeNames.Full(typeof(TJob))} is no job class. Pass AddJob the class that implements IJob<T>, and not its input.");
        }

        foreach (var job in jobs) Add(actors, job);
        return actors;
    }

    /// <summary>Registers a job with its limits and retries. It can also follow <see cref="AddJobs"/>.</summary>
    /// <example>
    /// <code>
    /// actors.AddJob&lt;Import, CsvFile&gt;(job => job.Hold(x => $"import-{x.Input.Tenant}", permits: 2));
    /// </code>
    /// </example>
    public static ActorsBuilder AddJob<TJob, TInput>(this ActorsBuilder actors, Action<JobBuilder<TInput>> configure)
        where TJob : class, IJob<TInput>
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentNullException.ThrowIfNull(configure);
        Add(actors, new JobRegistration(typeof(TJob), typeof(TInput), configure));
        return actors;
    }

    private static void Add(ActorsBuilder actors, JobRegistration job) => actors.Services.AddSingleton(job).TryAddScoped(job.Class);
}
