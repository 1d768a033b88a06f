using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.Tests.Exceptions;

/// <summary>Finds the exceptions that a process with only the client can meet, and creates each with all its members set.</summary>
internal static class ExceptionSamples
{
    private static readonly Assembly[] Assemblies = [typeof(Refusal).Assembly, typeof(ActorsClient).Assembly];

    internal static IReadOnlyDictionary<string, Type> Types { get; } = Assemblies
        .SelectMany(assembly => assembly.GetTypes())
        .Where(type => type.IsAssignableTo(typeof(Exception)))

        // No grain runs in a host whose start is refused.
        .Where(type => type != typeof(Actors.Hosting.StartRefusedException))
        .ToDictionary(type => type.Name);

    internal static Exception Create(string name)
    {
        var constructor = Types[name].GetConstructors(WireSamples.OwnMembers).MaxBy(found => found.GetParameters().Length)!;
        var exception = (Exception)constructor.Invoke([.. constructor.GetParameters().Select(ArgumentFor)]);
        foreach (var property in OwnPropertiesOf(exception).Where(property => property.CanWrite))
        {
            if (property.PropertyType == typeof(bool)) property.SetValue(exception, true);
            else property.SetValue(exception, property.GetValue(exception) ?? WireSamples.Create(property.PropertyType));
        }

        exception.Data["attempt"] = 3;
        return exception;
    }

    /// <summary>Returns all that a caller can read of an exception, except its stack trace.</summary>
    internal static string Show(Exception exception)
    {
        var shown = new JsonObject
        {
            ["type"] = exception.GetType().FullName,
            ["message"] = exception.Message,
            ["path"] = (exception as JsonException)?.Path,
            ["inner"] = exception.InnerException is { } inner ? Show(inner) : null,
            ["data"] = WireSamples.Show(new Hashtable(exception.Data)),
        };
        foreach (var property in OwnPropertiesOf(exception)) shown[property.Name] = WireSamples.Show(property.GetValue(exception));
        return shown.ToJsonString();
    }

    private static object ArgumentFor(ParameterInfo parameter) => parameter.ParameterType == typeof(string)
        ? $"some-{parameter.Name}"
        : WireSamples.Create(parameter.ParameterType);

    // RecordFaultException.Cause is for the log of its silo, and is documented to stay there.
    private static IEnumerable<PropertyInfo> OwnPropertiesOf(Exception exception)
        => from property in exception.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
           where Assemblies.Contains(property.DeclaringType!.Assembly) && property.PropertyType != typeof(Exception)
           select property;
}
