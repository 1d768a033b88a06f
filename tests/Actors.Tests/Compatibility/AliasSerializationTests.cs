using Actors.Sagas;
using Newtonsoft.Json;

namespace Actors.Tests.Compatibility;

/// <summary>Users keep our records in their grain states, which Orleans writes with Newtonsoft.Json.</summary>
public sealed class AliasSerializationTests
{
    [Fact]
    public void An_alias_does_not_erase_the_member_that_replaces_it()
    {
        var json = JsonConvert.SerializeObject(new ListSagas { Statuses = [SagaStatus.Running, SagaStatus.Stuck] });

        Assert.Equal([SagaStatus.Running, SagaStatus.Stuck], JsonConvert.DeserializeObject<ListSagas>(json)!.Statuses);
    }

    [Fact]
    public void An_alias_is_not_written()
        => Assert.DoesNotContain("First", JsonConvert.SerializeObject(new SagaRetry()), StringComparison.Ordinal);
}
