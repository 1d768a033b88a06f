using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas.Checks;
using Actors.Sagas.Definitions;

namespace Actors.Jobs;

/// <summary>A job class that the host has registered, for one of its inputs.</summary>
/// <param name="Class">The class.</param>
/// <param name="Input">The input.</param>
/// <param name="Configure">An action that takes the input's <see cref="JobBuilder{TInput}"/>, or null.</param>
internal sealed record JobRegistration(Type Class, Type Input, Delegate? Configure = null)
{
    /// <summary>Returns a registration for each input of a class.</summary>
    internal static List<JobRegistration> Of(Type type)
    {
        if (type is not { IsAbstract: false, ContainsGenericParameters: false, IsClass: true }) return [];
        var jobs = type.GetInterfaces().Where(face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IJob<>));
        return [.. jobs.Select(job => new JobRegistration(type, job.GenericTypeArguments[0]))];
    }
}

/// <summary>The job classes of this build, and what is wrong with them.</summary>
internal sealed class JobClasses
{
    private static readonly Func<Type, IEnumerable<Delegate>, JobClass> AnyBuild = Build<object>;

    private readonly Dictionary<string, JobClass> _jobs = [];
    private readonly List<string> _faults = [];

    /// <param name="registrations">A class can have several, such as one from its assembly and one that configures it.</param>
    /// <param name="sagas">The saga classes, with which jobs share names and rate limits.</param>
    public JobClasses(IEnumerable<JobRegistration> registrations, SagaRegistry sagas)
    {
        foreach (var job in registrations.GroupBy(one => (one.Class, one.Input), one => one.Configure))
        {
            var (type, input) = job.Key;
            var faults = Add(type, input, job.OfType<Delegate>(), sagas.Names);
            _faults.AddRange(faults.Select(fault => $"The job class {TypeNames.Full(type)} is invalid. {fault}"));
        }

        All = [.. _jobs.Values.OrderBy(job => job.Name, StringComparer.Ordinal)];
        var limits = All.Where(job => job.Settings.RateLimit is not null).Select(job => (job.Settings.RateLimit!, job.Name));
        _faults.AddRange(SharedRateLimits.FindConflicts(sagas.RateLimits.Concat(limits)).Except(sagas.Faults));
    }

    /// <summary>The silo does not start if there are any.</summary>
    internal IReadOnlyList<string> Faults => _faults;

    /// <summary>The classes, by name.</summary>
    internal ImmutableArray<JobClass> All { get; }

    internal IEnumerable<string> Names => All.Select(job => job.Name);

    internal JobClass? Find(string name) => _jobs.GetValueOrDefault(name);

    internal Refusal RefuseUnknown(string name)
    {
        var known = _jobs.Count == 0 ? "" : $" The jobs of this silo are: {string.Join(", ", Names)}.";
        return new Refusal(
            ActorsErrorCode.UnknownSagaDefinition,
            $"Unknown job '{name}'.{known} Register the class that implements IJob<T> for this input, with AddJob or AddJobs.");
    }

    private static JobClass<TInput> Build<TInput>(Type type, IEnumerable<Delegate> settings)
        where TInput : class
    {
        var builder = new JobBuilder<TInput>();
        foreach (var configure in settings) ((Action<JobBuilder<TInput>>)configure)(builder);
        return new JobClass<TInput>(type, builder);
    }

    private List<string> Add(Type type, Type input, IEnumerable<Delegate> settings, ImmutableArray<string> sagas)
    {
        if (input.IsAbstract) return [$"Its input {TypeNames.Of(input)} is abstract. Implement IJob<T> for each record that you enqueue."];

        var build = AnyBuild.Method.GetGenericMethodDefinition().MakeGenericMethod(input)
            .CreateDelegate<Func<Type, IEnumerable<Delegate>, JobClass>>();
        JobClass job;
        try
        {
            job = build(type, settings);
        }
        catch (InvalidOperationException wrong)
        {
            return [wrong.Message];
        }

        var name = job.Name;
        const string Rename = "Give each job an input of its own, and name it with [Job] if the names of two types are equal.";
        if (sagas.Contains(name)) return [$"A saga class has its name, '{name}'. Give it another one with [Job] on its input."];
        if (!_jobs.TryAdd(name, job)) return [$"{TypeNames.Full(_jobs[name].Class)} has its name, '{name}'. {Rename}"];

        var lost = JsonRoundTrip.Explain(input, ActorsJson.Options).Select(member => $"Its input cannot be stored as JSON: {member}.");
        return [.. JobRules.Validate(name, job.Settings), .. lost];
    }
}
