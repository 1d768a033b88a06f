using Microsoft.Extensions.Hosting;

namespace Actors.Hosting;

/// <summary>
/// A hosted service without which some calls fail. An early start of Orleans also starts it, so its start must allow a second call.
/// </summary>
internal interface IEarlyService : IHostedService;
