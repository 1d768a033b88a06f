using Actors.Commands;
using Actors.Entities;
using Actors.Feed;

namespace Actors.Tests.Model.Features;

/// <summary>Coupons that expire after ten hours. Before that, a timer sets another one.</summary>
internal sealed class Expiry : Feature
{
    private readonly List<(string Id, DateTimeOffset IssuedAt)> _coupons = [];

    internal override void AddTo(ActorsBuilder actors) => actors.AddEntity<Coupon>();

    [Step]
    internal async Task Issue(ModelAccount account, int choice)
    {
        var id = World.NewName("coupon");
        await Client.Entities.Get<Coupon>(id).ExecuteAsync(new Print());
        _coupons.Add((id, World.Now));
    }

    internal override async Task CheckAsync()
    {
        foreach (var coupon in _coupons.FindAll(coupon => World.Now - coupon.IssuedAt > TimeSpan.FromHours(11)))
        {
            var events = await ReadAllEventsAsync(new ReadFeed { Prefix = coupon.Id });
            var types = events.ConvertAll(read => read.Type);
            var isGone = await Client.Entities.DescribeAsync("coupon", coupon.Id) is null;
            var mayBeDeleted = World.Now - coupon.IssuedAt > TimeSpan.FromDays(7);
            var holds = isGone && (types is ["warned", "expired"] || (mayBeDeleted && types is [] or ["expired"]));
            World.Require(holds, "An entity expires once, after the timers of its lifetime", $"{coupon.Id}: {string.Join(' ', types)}");
            _coupons.Remove(coupon);
        }
    }

    [Entity("coupon")]
    internal sealed class Coupon : Entity<CouponState>, IHandle<Print, bool>, IHandle<Prepare, bool>, IHandle<Warn, bool>
    {
        public HandlerResult<bool> Handle(Print command)
            => Update(State, true).ExpiringIn(TimeSpan.FromHours(10)).Schedule("prepare", Now.AddHours(6), new Prepare(Now.AddHours(7)));

        public HandlerResult<bool> Handle(Prepare command) => Update(State, true).Schedule("warn", command.WarnAt, new Warn());

        public HandlerResult<bool> Handle(Warn command) => Update(State, true).Emit(new Warned());
    }

    internal sealed record CouponState;

    internal sealed record Print : ICommand<Coupon, bool>;

    internal sealed record Prepare(DateTimeOffset WarnAt) : ICommand<Coupon, bool>;

    internal sealed record Warn : ICommand<Coupon, bool>;

    internal sealed record Warned;
}
