namespace Actors.Sagas;

/// <summary>
/// A step's method or grain throws this if the step has changed nothing, and cannot succeed. That must hold for earlier attempts too:
/// see <see cref="StepInvocation"/>. After any other exception it is unknown whether the step was executed, so it is called again.
/// </summary>
/// <param name="code">Why, in kebab case, such as "out-of-stock".</param>
/// <param name="detail">The same as a sentence, for operators.</param>
[GenerateSerializer, Alias("Actors.Sagas.StepRefusedException")]
public sealed class StepRefusedException(string code, string detail) : Exception(detail)
{
    /// <summary>Why, in kebab case.</summary>
    [Id(0)]
    public string Code { get; } = code;
}
