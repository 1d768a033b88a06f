namespace Actors.Benchmarks.Requests;

/// <summary>What a caller asks for over HTTP. The names in kebab case are those of <c>--work</c>.</summary>
internal enum RequestWork
{
    Command,
    Read,
    EntitySaga,
    HttpSaga,
    BatchForOne,
    BatchForMany,
}
