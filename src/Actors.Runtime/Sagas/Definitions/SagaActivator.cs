using System.Reflection;
using Actors.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Sagas.Definitions;

/// <summary>Creates definition classes with the services that their constructors ask for.</summary>
/// <param name="provider">The silo's services.</param>
/// <param name="registered">Their registrations. The provider checks lifetimes only in the development environment.</param>
internal sealed class SagaActivator(IServiceProvider provider, IEnumerable<ServiceDescriptor> registered)
{
    /// <exception cref="InvalidOperationException">A service is missing or scoped.</exception>
    internal SagaDefinition Create(Type type)
    {
        var constructor = ConstructorOf(type);
        var arguments = constructor.GetParameters().Select(Resolve).ToArray();
        return (SagaDefinition)constructor.Invoke(arguments);
    }

    internal static ConstructorInfo ConstructorOf(Type type)
    {
        var all = type.GetConstructors();
        var marked = Array.Find(all, one => one.IsDefined(typeof(ActivatorUtilitiesConstructorAttribute)));

        // Earlier releases used the one without parameters, whichever others there were.
        return marked ?? type.GetConstructor(Type.EmptyTypes) ?? (all is [var only] ? only : throw new InvalidOperationException(
            $"It has {all.Length} public constructors. Keep one, or put [ActivatorUtilitiesConstructor] on one."));
    }

    private static object? KeyOf(ParameterInfo parameter) => parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;

    private object? Resolve(ParameterInfo parameter)
    {
        var needs = $"Its constructor needs {TypeNames.Full(parameter.ParameterType)} for '{parameter.Name}'";
        if (IsScoped(parameter.ParameterType, KeyOf(parameter), []))
        {
            throw new InvalidOperationException(
                $"{needs}, which is scoped or needs a scoped service. A definition is created once, so use a singleton or IOptions<T>. "
                + "To call a scoped service, use a step with Do<TService>.");
        }

        var service = KeyOf(parameter) is { } key
            ? provider.GetKeyedService(parameter.ParameterType, key)
            : provider.GetService(parameter.ParameterType);
        if (service is not null) return service;
        return parameter.HasDefaultValue
            ? parameter.DefaultValue
            : throw new InvalidOperationException($"{needs}, which is not registered in the silo. Add it to the services.");
    }

    private bool IsScoped(Type service, object? key, HashSet<ServiceDescriptor> seen)
    {
        var isList = service.IsGenericType && service.GetGenericTypeDefinition() == typeof(IEnumerable<>);
        var used = isList ? Registrations(service.GenericTypeArguments[0], key) : Registrations(service, key).TakeLast(1);
        return used.Any(one => one.Lifetime == ServiceLifetime.Scoped || (seen.Add(one) && NeedsScoped(one, seen)));
    }

    /// <summary>What a factory or one of several constructors resolves cannot be seen here.</summary>
    private bool NeedsScoped(ServiceDescriptor service, HashSet<ServiceDescriptor> seen)
    {
        var type = service.IsKeyedService ? service.KeyedImplementationType : service.ImplementationType;
        return type?.GetConstructors() is [var only] && only.GetParameters().Any(one => IsScoped(one.ParameterType, KeyOf(one), seen));
    }

    /// <summary>The last one is that which the provider uses: a registration of the exact type wins over an open generic one.</summary>
    private IEnumerable<ServiceDescriptor> Registrations(Type service, object? key)
    {
        var open = service.IsGenericType ? service.GetGenericTypeDefinition() : null;
        return registered
            .Where(one => (one.ServiceType == service || one.ServiceType == open) && Equals(one.ServiceKey, key))
            .OrderBy(one => one.ServiceType == service);
    }
}
