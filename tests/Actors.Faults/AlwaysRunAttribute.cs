namespace Actors.Faults;

/// <summary>The command <c>some</c>, and so every CI run, runs this test in addition to its random choice.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class AlwaysRunAttribute : Attribute;
