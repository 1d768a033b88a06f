using Actors.EntityFrameworkCore;
using Actors.Sagas;
using Actors.Upgrades;

namespace Actors.Tests.Releases;

public sealed class LegacyStartTests
{
    private static readonly DateTimeOffset TriedSince = DateTimeOffset.UnixEpoch.AddDays(1);

    [Theory]
    [InlineData("entity/post/a", -30, true)]
    [InlineData("entity/post/a", -90, false)]
    [InlineData("entity/post/b", 0, false)]
    public void A_saga_without_a_tag_belongs_to_the_send_that_was_pending_at_its_start(string startedBy, int seconds, bool isOwn)
        => Assert.Equal(isOwn, LegacyStarts.IsOfSend(SagaOf(startedBy, TriedSince.AddSeconds(seconds)), "entity/post/a", TriedSince));

    [Theory]
    [InlineData("subscription/orders", true)]
    [InlineData("subscription/other", false)]
    [InlineData("owner", false)]
    public void A_saga_without_a_tag_belongs_to_the_subscription_that_has_started_it(string startedBy, bool isOwn)
        => Assert.Equal(isOwn, LegacyStarts.IsOfSubscription(SagaOf(startedBy, TriedSince), "orders"));

    [Fact]
    public void Only_a_message_with_a_random_id_may_have_started_a_saga_without_naming_itself()
    {
        Assert.True(LegacyMessages.MayHaveStartedUnnamed(new OutboxMessage { Id = Guid.NewGuid() }));
        Assert.False(LegacyMessages.MayHaveStartedUnnamed(new OutboxMessage { Id = Guid.CreateVersion7() }));
    }

    private static SagaDescription SagaOf(string startedBy, DateTimeOffset at) => new()
    {
        Definition = "deliver",
        DefinitionVersion = 1,
        Id = "d-1",
        Status = SagaStatus.Running,
        Direction = SagaDirection.Forward,
        Version = 1,
        Input = "{}",
        StartedBy = startedBy,
        StartedAt = at,
        UpdatedAt = at,
    };
}
