package io.metroon.namespace.run;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** An iterator over the results of {@link #advance}, up to the first null. */
public abstract class Lookahead<T> implements Iterator<T> {
    private @Nullable T next;
    private boolean fetched;

    /** The remaining elements of an iterator. */
    public static <T> Lookahead<T> of(Iterator<T> elements) {
        return elements instanceof Lookahead<T> same
                ? same
                : new Lookahead<>() {
                    @Override
                    protected @Nullable T advance() {
                        return elements.hasNext() ? elements.next() : null;
                    }
                };
    }

    /** The next element, or null at the end. Not called again after the end. */
    protected abstract @Nullable T advance();

    /** The next element without taking it, or null at the end. */
    public final @Nullable T peek() {
        if (!fetched) {
            next = advance();
            fetched = true;
        }
        return next;
    }

    @Override
    public final boolean hasNext() {
        return peek() != null;
    }

    @Override
    public final T next() {
        T element = peek();
        if (element == null) {
            throw new NoSuchElementException();
        }
        fetched = false;
        return element;
    }

    /** The remaining elements, which are read as they are needed. */
    public final Stream<T> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false);
    }
}
