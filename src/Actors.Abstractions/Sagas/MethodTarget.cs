using System.Globalization;
using Actors.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Sagas;

/// <summary>
/// What a step of the kind "method" calls: a registered service, or a grain. The plan does not tell them apart, so a step can change
/// from one to the other while its sagas run.
/// </summary>
/// <param name="Type">The service, or the grain's interface.</param>
/// <param name="KeyType">The type of the grain's key; null for a service.</param>
internal sealed record MethodTarget(Type Type, Type? KeyType)
{
    internal bool IsGrain => KeyType is not null;

    internal string Name => TypeNames.Full(Type);

    /// <summary>Says that the silo lacks the target, and what to do.</summary>
    internal string Absence
    {
        get
        {
            if (IsGrain) return $"{Name}, which no grain class implements. Reference the assembly of its class in the silo.";
            var remedy = typeof(IGrain).IsAssignableFrom(Type) ? "To call a grain, use DoGrain or UndoGrain." : "Add it to the services.";
            return $"{Name}, which is not registered in the silo. {remedy}";
        }
    }

    internal static MethodTarget OfService(Type service) => new(service, KeyType: null);

    /// <exception cref="InvalidOperationException">The type is no interface.</exception>
    internal static MethodTarget OfGrain(Type grain, Type key) => grain.IsInterface
        ? new MethodTarget(grain, key)
        : throw new InvalidOperationException($"A step calls the grain class {TypeNames.Full(grain)}. Use its interface.");

    /// <summary>Returns what is wrong with a grain's key, or null.</summary>
    internal Refusal? ValidateKey(string key) => IsGrain && string.IsNullOrWhiteSpace(key)
        ? new Refusal(ActorsErrorCode.InvalidRequest, $"The key of the grain {TypeNames.Of(Type)} is empty. Use one character or more.")
        : null;

    /// <summary>Returns the service, or a reference to the grain.</summary>
    /// <exception cref="StepTargetException">There is none, so nothing can be called.</exception>
    internal object Resolve(IServiceProvider services, string key)
        => IsGrain ? FindGrain(services.GetRequiredService<IGrainFactory>(), key) : FindService(services);

    private object FindService(IServiceProvider services)
    {
        object? service;
        try
        {
            service = services.GetService(Type);
        }
        catch (Exception exception)
        {
            throw new StepTargetException($"{Name} cannot be created. {exception.GetType().Name}: {exception.Message}", exception);
        }

        return service ?? throw new StepTargetException($"The step needs {Absence}") { IsMissing = true };
    }

    private IGrain FindGrain(IGrainFactory grains, string key)
    {
        try
        {
            if (KeyType == typeof(Guid)) return grains.GetGrain(Type, Guid.Parse(key));
            if (KeyType == typeof(long)) return grains.GetGrain(Type, long.Parse(key, CultureInfo.InvariantCulture));
            return grains.GetGrain(Type, key);
        }
        catch (ArgumentException exception)
        {
            // Orleans says whether there is no class, or more than one.
            var detail = $"The step needs one grain class for {Name}. {exception.Message.TrimEnd('.')}.";
            throw new StepTargetException(detail, exception) { IsMissing = true };
        }
    }
}

/// <summary>A step's service or grain cannot be had, so its method was not called.</summary>
internal sealed class StepTargetException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether the build lacks it. Otherwise its creation has failed, and may succeed later.</summary>
    internal bool IsMissing { get; init; }
}
