using Actors.Commands;
using Actors.Entities;

namespace Actors.Tests.Entities.Queries;

/// <summary>A silo does not start with an invalid index.</summary>
public sealed class IndexDeclarationTests
{
    [Theory]
    [InlineData(typeof(OnSecret), "'doorCode' is secret")]
    [InlineData(typeof(OnRecord), "'Venue' has the type Venue, which cannot be indexed")]
    [InlineData(typeof(OnNothing), "ShowState has no stored member 'Town'. Use one of: city, free")]
    [InlineData(typeof(Empty), "has an index of 0 members. Use 1 to 4")]
    [InlineData(typeof(TooWide), "has an index of 5 members. Use 1 to 4")]
    [InlineData(typeof(Repeated), "has an index with 'city' twice")]
    [InlineData(typeof(Twice), "has the index (city) twice")]
    [InlineData(typeof(TooMany), "has 9 indexes. Use at most 8")]
    public void An_invalid_index_is_reported_with_its_class(Type entity, string fault)
    {
        var reported = Assert.Single(EntityRegistry.Check([new EntityRegistration(entity)], new EntityOptions()));

        Assert.Contains(fault, reported, StringComparison.Ordinal);
        Assert.Contains(entity.Name, reported, StringComparison.Ordinal);
    }

    public sealed record Look : ICommand<OnSecret, bool>, ICommand<OnRecord, bool>, ICommand<OnNothing, bool>, ICommand<Empty, bool>,
        ICommand<TooWide, bool>, ICommand<Repeated, bool>, ICommand<Twice, bool>, ICommand<TooMany, bool>;

    public abstract class Looks : Entity<ShowState>, IHandle<Look, bool>
    {
        public HandlerResult<bool> Handle(Look command) => Reply(Exists);
    }

    [Entity("show"), Indexed("City", "Venue.DoorCode")]
    public sealed class OnSecret : Looks;

    [Entity("show"), Indexed("Venue")]
    public sealed class OnRecord : Looks;

    [Entity("show"), Indexed("Town")]
    public sealed class OnNothing : Looks;

    [Entity("show"), Indexed]
    public sealed class Empty : Looks;

    [Entity("show"), Indexed("City", "Free", "Price", "Day", "Genre")]
    public sealed class TooWide : Looks;

    [Entity("show"), Indexed("City", "city")]
    public sealed class Repeated : Looks;

    [Entity("show"), Indexed("City"), Indexed("city")]
    public sealed class Twice : Looks;

    [Entity("show"), Indexed("City"), Indexed("Free"), Indexed("Price"), Indexed("Day"), Indexed("Genre")]
    [Indexed("Note"), Indexed("Starts"), Indexed("IsOpen"), Indexed("Organizer")]
    public sealed class TooMany : Looks;
}
