using Actors.Entities.Counters;
using Actors.Hosting;

namespace Actors.Entities;

/// <summary>Checks a built-in class. The checks of all classes use the same code, and so does every use of JSON.</summary>
internal sealed class EntityWarmUp : IWarmedFeature
{
    public void WarmUp() => EntityRegistry.Check([new EntityRegistration(typeof(Counter))], new EntityOptions());
}
