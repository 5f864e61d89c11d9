using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;

namespace Keelson.Rpc.Server.Http2;

/// <summary>A stream that calls an application, and keeps its context for the next request.</summary>
internal sealed class Http2Stream<TContext>(Http2Connection connection, IHttpApplication<TContext> application)
    : Http2Stream(connection), IHostContextContainer<TContext>
    where TContext : notnull
{
    public TContext? HostContext { get; set; }

    public override bool IsBrief =>
        application is IBriefApplication brief && brief.IsBrief(Head.Target, Body.IsComplete);

    public override void Execute()
    {
        TContext context = application.CreateContext(this);
        Task running;
        try
        {
            running = application.ProcessRequestAsync(context);
        }
        catch (Exception exception)
        {
            running = Task.FromException(exception);
        }

        if (running.IsCompletedSuccessfully && !HasCompletedCallbacks)
        {
            ValueTask end = EndAsync();
            if (end.IsCompletedSuccessfully)
            {
                application.DisposeContext(context, null);
                Connection.Finish(this);
                return;
            }

            running = end.AsTask();
        }

        _ = FinishAsync(context, running);
    }

    private async Task FinishAsync(TContext context, Task running)
    {
        Exception? error = null;
        try
        {
            await running;
            if (!HasEnded && !IsClosed)
            {
                await EndAsync();
            }

            await CallCompletedAsync();
        }
        catch (Exception exception)
        {
            error = exception;
            await FailAsync();
        }

        application.DisposeContext(context, error);
        Connection.Finish(this);
    }

    /// <summary>
    /// The application threw: sends status 500, or a reset so that a partial response does not look complete.
    /// </summary>
    private async ValueTask FailAsync()
    {
        if (HasStarted || IsClosed)
        {
            ((Microsoft.AspNetCore.Http.Features.IHttpResetFeature)this).Reset((int)Http2Error.Internal);
            return;
        }

        StatusCode = 500;
        ResponseHeaders.Clear();
        Response.Blocks.Clear();
        await EndAsync();
    }
}
