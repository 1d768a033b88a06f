using Actors;
using Actors.Entities;

namespace Shop;

/// <summary>"My orders, newest first". The index of <see cref="Order"/> answers it.</summary>
public static class CustomerOrders
{
    /// <summary>Returns the query for the orders of a customer, newest first.</summary>
    public static EntityQuery<OrderState> OrdersOf(this ActorsClient actors, string customer)
    {
        ArgumentNullException.ThrowIfNull(actors);

        // Null would find the orders of all guests.
        ArgumentNullException.ThrowIfNull(customer);
        return actors.Entities.Query<Order>()
            .Where(order => order.Customer == customer)
            .OrderByDescending(order => order.PlacedAt);
    }
}
