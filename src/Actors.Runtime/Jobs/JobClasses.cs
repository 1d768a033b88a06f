using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas;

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

/// <summary>A job class of this build, for one input.</summary>
internal sealed record JobClass(Type Class, Type Input, SagaBlueprint Blueprint, JobLimits Limits)
{
    internal string Name => Blueprint.Plan.Definition;
}

/// <summary>Makes the blueprints of the registered jobs, and finds what is wrong with them.</summary>
internal sealed class JobClasses
{
    private static readonly Func<IEnumerable<Delegate>, JobClass> AnyBuild = Build<IJob<object>, object>;

    private readonly SortedDictionary<string, JobClass> _jobs = new(StringComparer.Ordinal);
    private readonly List<string> _faults = [];

    /// <param name="registrations">A class can have several, such as one from its assembly and one that configures it.</param>
    /// <param name="sagas">The names that saga classes have taken.</param>
    /// <param name="shortensOutages">Whether a job that declares no attempts gets only a few, as in a test.</param>
    internal JobClasses(IEnumerable<JobRegistration> registrations, ImmutableArray<string> sagas, bool shortensOutages)
    {
        foreach (var job in registrations.GroupBy(one => (one.Class, one.Input), one => one.Configure))
        {
            var (type, input) = job.Key;
            var faults = Add(type, input, job.OfType<Delegate>(), sagas, shortensOutages);
            _faults.AddRange(faults.Select(fault => $"The job class {TypeNames.Full(type)} is invalid. {fault}"));
        }
    }

    internal IReadOnlyList<string> Faults => _faults;

    internal IEnumerable<string> Names => _jobs.Keys;

    internal IEnumerable<JobClass> All => _jobs.Values;

    internal JobClass? Find(string name) => _jobs.GetValueOrDefault(name);

    internal Refusal RefuseUnknown(string name)
    {
        var known = _jobs.Count == 0 ? "" : $" The jobs of this silo are: {string.Join(", ", Names)}.";
        return new Refusal(
            ActorsErrorCode.UnknownSagaDefinition,
            $"Unknown job '{name}'.{known} Register the class that implements IJob<T> for this input, with AddJob or AddJobs.");
    }

    private static JobClass Build<TJob, TInput>(IEnumerable<Delegate> settings)
        where TJob : IJob<TInput>
        where TInput : class
    {
        var builder = new JobBuilder<TInput>();
        foreach (var configure in settings) ((Action<JobBuilder<TInput>>)configure)(builder);
        return new JobClass(typeof(TJob), typeof(TInput), builder.ToBlueprint<TJob>(), builder.Limits);
    }

    private List<string> Add(Type type, Type input, IEnumerable<Delegate> settings, ImmutableArray<string> sagas, bool shortensOutages)
    {
        if (input.IsAbstract) return [$"Its input {TypeNames.Of(input)} is abstract. Implement IJob<T> for each record that you enqueue."];
        var build = AnyBuild.Method.GetGenericMethodDefinition().MakeGenericMethod(type, input)
            .CreateDelegate<Func<IEnumerable<Delegate>, JobClass>>();
        JobClass job;
        try
        {
            job = build(settings);
        }
        catch (InvalidOperationException wrong)
        {
            return [wrong.Message.Replace($"The step '{JobPlan.RunStep}'", "It", StringComparison.Ordinal)];
        }

        job.Blueprint.CompleteRetries(shortensOutages);
        var name = job.Name;
        const string Rename = "Give each job an input of its own, and name it with [Job] if the names of two types are equal.";
        if (sagas.Contains(name)) return [$"A saga class has its name, '{name}'. Give it another one with [Job] on its input."];
        if (!_jobs.TryAdd(name, job)) return [$"{TypeNames.Full(_jobs[name].Class)} has its name, '{name}'. {Rename}"];
        var lost = JsonRoundTrip.Explain(input, ActorsJson.Options).Select(member => $"Its input cannot be stored as JSON: {member}.");
        return [.. job.Blueprint.Faults, .. lost];
    }
}
