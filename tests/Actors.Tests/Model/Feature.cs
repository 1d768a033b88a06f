using System.Reflection;
using Actors.Feed;

namespace Actors.Tests.Model;

/// <summary>What the model knows of one feature: its steps, and what must hold. All derived classes take part.</summary>
internal abstract class Feature
{
    internal static Type[] All { get; } =
        [.. typeof(Feature).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Feature))).OrderBy(type => type.Name)];

    internal static MethodInfo[] Steps { get; } = [.. All.SelectMany(StepAttribute.StepsOf)];

    internal World World { get; set; } = null!;

    /// <summary>Whether its methods may be running. They take real time, so a long jump of the clock would make them time out.</summary>
    internal virtual bool MayBeRunning => false;

    protected ActorsClient Client => World.Host.Client;

    /// <summary>Registers what the feature needs in each node, whichever build it runs.</summary>
    internal virtual void AddTo(ActorsBuilder actors)
    {
    }

    /// <summary>Called once, before the first step.</summary>
    internal virtual Task StartAsync() => Task.CompletedTask;

    /// <summary>Does what the manual tells an operator to do. Returns whether anything is still under way.</summary>
    internal virtual Task<bool> RepairAsync() => Task.FromResult(false);

    /// <summary>Called when all has settled. Reports violations, and tells the accounts which effects to expect.</summary>
    internal virtual Task CheckAsync() => Task.CompletedTask;

    /// <summary>Called once, after the last node has stopped.</summary>
    internal virtual void CleanUp()
    {
    }

    /// <summary>Returns all kept events that a request selects. The limit of one read also counts the events that it skips.</summary>
    protected async Task<List<FeedEvent>> ReadAllEventsAsync(ReadFeed request)
    {
        List<FeedEvent> events = [];
        for (var batch = new FeedBatch([], "") { HasMore = true }; batch.HasMore;)
        {
            batch = await Client.Events.ReadAsync(request with { After = batch.Next });
            events.AddRange(batch.Events);
        }

        return events;
    }
}

/// <summary>Marks a method that takes its subject, such as a <see cref="ModelAccount"/>, and a random number.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class StepAttribute(int weight = 1) : Attribute
{
    public int Weight => weight;

    /// <summary>Each kind of step, as often as its weight says.</summary>
    internal static IEnumerable<MethodInfo> StepsOf(Type type)
        => from method in type.GetMethods(BindingFlags.Instance | BindingFlags.NonPublic).OrderBy(method => method.Name)
           from _ in Enumerable.Range(0, method.GetCustomAttribute<StepAttribute>()?.Weight ?? 0)
           select method;
}

/// <summary>One step of a history. It is valid after any other steps, so a history can be shrunk by leaving some out.</summary>
internal sealed record Step(MethodInfo Method, int Subject, int Choice)
{
    public override string ToString() => $"{Method.DeclaringType!.Name}.{Method.Name}({Subject}, {Choice})";
}
