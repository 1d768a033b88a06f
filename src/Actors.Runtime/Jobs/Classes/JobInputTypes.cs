using System.Collections.Concurrent;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Keeps an input from running the job of another type that has the same name.</summary>
internal sealed partial class JobInputTypes(JobClasses classes, ILogger<JobInputTypes> logger)
{
    private readonly ConcurrentDictionary<(string Job, string Type), Refusal?> _checked = [];

    /// <summary>Returns why a type is not the input of the job with its name, or null.</summary>
    /// <param name="name">The job's name.</param>
    /// <param name="type">What <see cref="JobRequest.NameOfType"/> has returned in the caller; null if the input was JSON.</param>
    internal Refusal? Check(string name, string? type)
    {
        if (type is null || classes.Find(name) is not { } job) return null;
        return _checked.TryGetValue((name, type), out var known) ? known : _checked[(name, type)] = Compare(job, type);
    }

    private Refusal? Compare(JobClass job, string type)
    {
        if (type == JobRequest.NameOfType(job.Input)) return null;

        // A type that this build lacks is the caller's copy, or the record before it was moved. Its members are checked with the input.
        if (Find(type) is not { } own || own.IsAssignableTo(job.Input)) return null;

        var detail = $"The job '{job.Name}' takes {TypeNames.Full(job.Input)}, and not {TypeNames.Full(own)}, which has the same name. "
            + "Give one of them another name with [Job], and register a class for each.";
        return new Refusal(ActorsErrorCode.InvalidRequest, detail);
    }

    /// <summary>Returns null if this build does not have the type.</summary>
    private Type? Find(string type)
    {
        try
        {
            return Type.GetType(type, throwOnError: false);
        }
        catch (Exception exception) when (exception is IOException or BadImageFormatException or ArgumentException)
        {
            LogNotLoaded(exception, type);
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The type '{Type}' of a job's input could not be loaded.")]
    private partial void LogNotLoaded(Exception exception, string type);
}
