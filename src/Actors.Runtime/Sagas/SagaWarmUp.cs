using Actors.Hosting;
using Actors.Records;
using Actors.Sagas.Definitions;

namespace Actors.Sagas;

/// <summary>Prepares the serializer for the row of the first saga, if the application has any class.</summary>
internal sealed class SagaWarmUp(IEnumerable<SagaDefinitionType> sagas) : IWarmedFeature
{
    public void WarmUp()
    {
        if (!sagas.Any()) return;
        _ = StateJson.Write(new SagaState
        {
            Definition = "",
            DefinitionVersion = 1,
            Start = 0,
            Input = new JsonText("{}"),
            InputHash = SagaState.HashOf("{}"),
            Status = SagaStatus.Running,
            Direction = SagaDirection.Forward,
            Cursor = 0,
            CallSince = default,
            StartedAt = default,
            UpdatedAt = default,
        });
    }
}
