namespace Actors.Tests.Configuration;

internal sealed class ShopOptions
{
    public string Greeting { get; set; } = "";

    public int PageSize { get; set; }
}
